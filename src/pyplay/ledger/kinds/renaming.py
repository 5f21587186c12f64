"""What renaming or forgetting hosts and stacks does to the names of documents."""

import hashlib
import json
from collections.abc import Collection, Sequence
from enum import Enum, auto

from pyplay.ledger.codec import dumps
from pyplay.ledger.moves import Move, apply_moves

_STACK_DIGEST_LENGTH = 16


def stack_digest(stack: str) -> str:
    """Return what stands for `stack` in a name of the form `STACK_DIGEST_AND_HOST`."""
    return hashlib.sha256(stack.encode("utf-8", "surrogatepass")).hexdigest()[:_STACK_DIGEST_LENGTH]


def stack_and_host(stack: str, host: str) -> str:
    """Return a name of the form `STACK_AND_HOST`."""
    return dumps([stack, host])


class Naming(Enum):
    """What the name of a document consists of."""

    HOST = auto()
    HOST_AND_DIGEST = auto()  # with a space between them
    STACK = auto()
    STACK_AND_HOST = auto()  # a JSON list
    STACK_DIGEST_AND_HOST = auto()
    OTHER = auto()  # neither a stack nor a host

    def owner_of(self, name: str) -> tuple[str, str]:
        """Return the stack and the host that a document belongs to, as its `name` spells them. Either may be ""."""
        match self:
            case Naming.HOST:
                return "", name
            case Naming.HOST_AND_DIGEST:
                return "", name.rpartition(" ")[0]
            case Naming.STACK:
                return name, ""
            case Naming.STACK_AND_HOST:
                stack, host = json.loads(name)
                return stack, host
            case Naming.STACK_DIGEST_AND_HOST:
                return name[:_STACK_DIGEST_LENGTH], name[_STACK_DIGEST_LENGTH:]
            case Naming.OTHER:
                return "", ""

    def with_owner(self, name: str, stack: str, host: str) -> str:
        """Return the `name` of a document with another owner."""
        match self:
            case Naming.HOST_AND_DIGEST:
                return f"{host} {name.rpartition(' ')[2]}"
            case Naming.STACK_AND_HOST:
                return stack_and_host(stack, host)
            case Naming.OTHER:
                return name
            case Naming.HOST | Naming.STACK | Naming.STACK_DIGEST_AND_HOST:
                return stack + host


class Renaming:
    """What `moves` make of names. The data of the `forgotten` hosts is dropped.

    With `forgotten_in`, only that stack forgets them.
    """

    def __init__(
        self, moves: Sequence[Move] = (), *, forgotten: Collection[str] = (), forgotten_in: str | None = None
    ) -> None:
        of_stacks = (move for move in moves if move.kind == "stack")
        self.moves = [*moves, *(Move("stack", stack_digest(old), stack_digest(new)) for _, old, new in of_stacks)]
        self._forgotten = forgotten
        self._forgotten_in = (forgotten_in, stack_digest(forgotten_in)) if forgotten_in else None

    def host(self, name: str) -> str:
        """Return the new name of a host."""
        return apply_moves(name, "host", self.moves)

    def stack(self, name: str) -> str:
        """Return the new name of a stack."""
        return apply_moves(name, "stack", self.moves)

    def keeps(self, stack: str, host: str) -> bool:
        """Whether `stack` keeps its data about `host`. The stack "" stands for what all stacks share."""
        is_other_stack = self._forgotten_in is not None and stack not in self._forgotten_in
        return is_other_stack or host not in self._forgotten

    def name(self, naming: Naming, name: str) -> str | None:
        """Return the new name of a document, or None if it is dropped."""
        stack, host = naming.owner_of(name)
        return naming.with_owner(name, self.stack(stack), self.host(host)) if self.keeps(stack, host) else None

    def former_names(self, naming: Naming, name: str) -> set[str]:
        """Return the names of the documents that become the document `name`, and `name` itself."""
        stack, host = naming.owner_of(name)
        stacks = [move.old for move in self.moves if move.kind == "stack" and self.stack(move.old) == stack]
        hosts = [move.old for move in self.moves if move.kind == "host" and self.host(move.old) == host]
        return {naming.with_owner(name, each, other) for each in (*stacks, stack) for other in (*hosts, host)}
