"""Encode the calls to one Runner. A call carries only the code that this Runner does not have yet."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.base.source import inputs
from pyplay.transport.shipping.frames import FrameKind, encode_frame
from pyplay.transport.shipping.payload import CALL_PARTS, JOB_PARTS, LIBRARY_PARTS, LOGIN_PARTS, later_parts

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.transport.shipping.module_call import Blob, ModuleCall

MAX_ATTACHED_BLOB = 1 << 16
BLOB_CREDIT = 8  # blobs are attached until this many calls in a row have not needed theirs


class CallEncoder:
    """Remembers what one Runner has been sent.

    With `compiled`, pyplay's own sources go as bytecode. `attaches_all` is for a Runner that cannot request blobs.
    """

    def __init__(self, *, compiled: bool, watches_login: bool, attaches_all: bool = False) -> None:
        self._compiled, self._attaches_all = compiled, attaches_all
        self._first_parts = CALL_PARTS + (LOGIN_PARTS if watches_login else ())
        self._sent: set[str] = set()
        self._sent_as_code: set[str] = set()
        self._blob_credit = 0

    def forget_parts(self) -> None:
        """Assume from now on that the Runner has no code."""
        self._sent.clear()

    def note_blobs(self, *, needed: bool) -> None:
        """Learn whether a call has `needed` its blobs. That decides whether the next calls carry theirs."""
        self._blob_credit = BLOB_CREDIT if needed else max(0, self._blob_credit - 1)

    def encode(self, number: int, request: ModuleCall, options: Mapping[str, Any]) -> bytes:
        """Return the frame of a call, including any module parts that this Runner does not have yet."""
        module, args, plain = request.module, request.args, request.plain
        header: dict[str, Any] = {"module": module.digest, "args": len(args), **options}
        body: list[bytes] = []
        new: list[list[Any]] = []
        if module.digest not in self._sent:
            # A module that may restart under another Python cannot use the parts that were sent as bytecode.
            on_host = self._sent - self._sent_as_code if module.may_respawn else self._sent
            new_parts = {part.digest: part for part in (module.main, *module.parts) if part.digest not in on_host}
            header["describe"] = module.description
            for part in new_parts.values():
                as_code = self._compiled and bool(part.code) and not module.may_respawn
                (self._sent_as_code.add if as_code else self._sent_as_code.discard)(part.digest)
                body.append(part.code if as_code else part.packed)
                new.append([part.digest, len(body[-1]), as_code])
            self._sent.update(new_parts, (module.digest,))
        own = self._first_parts + (LIBRARY_PARTS if module.libraries else ()) + (JOB_PARTS if "job" in options else ())
        for part in later_parts(own):
            if part.name not in self._sent:
                self._sent.add(part.name)
                header.setdefault("own", {})[part.name] = [part.digest, part.path, False]
                # Modules import some of a job's parts too, and may need their source.
                as_code = self._compiled and bool(part.code) and "job" not in options
                body.append(part.code if as_code else part.packed)
                new.append([part.digest, len(body[-1]), as_code])
        if new:
            header["new"] = new
        body.append(args)
        if plain:
            header["plain"] = True
            body.append(plain)
        elif request.blobs or request.sink or request.on_line:
            header["channel"] = True
            attached = self._blobs_to_attach(request.blobs, everything=self._attaches_all or "job" in options)
            header["blobs"] = [[name, len(content)] for name, content in attached.items()]
            body += attached.values()
        return encode_frame(FrameKind.CALL, number, header, b"".join(body))

    def _blobs_to_attach(self, blobs: Mapping[str, Blob], *, everything: bool) -> dict[str, bytes]:
        """Return the blobs to send together with the call, before the module requests them.

        Small blobs are attached if a recent call has needed one. That way, a run that changes files saves a round trip
        per file, and a run that changes nothing sends no content.

        If `everything` is true, all blobs are attached. An async job needs that, because it cannot request blobs later.
        """
        if not self._blob_credit and not everything:
            return {}
        attached: dict[str, bytes] = {}
        for name, blob in blobs.items():
            if isinstance(blob, bytes):
                if everything or len(blob) <= MAX_ATTACHED_BLOB:
                    attached[name] = blob
            elif everything or inputs.stat(blob).st_size <= MAX_ATTACHED_BLOB:
                attached[name] = inputs.read_bytes(blob)
        return attached
