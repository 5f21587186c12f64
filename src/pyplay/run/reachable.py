"""The tasks that a play may run, with its handlers and all that it includes, found without a host."""

import re
from collections.abc import Iterable, Iterator
from glob import escape, glob

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import Trusted
from pyplay.language.playbook.compile import compile_handlers, compile_play, role_handlers
from pyplay.language.playbook.include_walk import IncludeWalk
from pyplay.language.playbook.model import Block, Play, Role, Task
from pyplay.language.playbook.walk import Position
from pyplay.language.templating.syntax import has_template

_TEMPLATE = re.compile(r"\{\{.*?\}\}", re.DOTALL)
_LITERAL = re.compile(r"[^/*]*\w[^/*]*")


class Reachable(IncludeWalk):
    """A walk through whole plays. Where only a run can name an included file, it takes every file that may be meant."""

    def walk_play(self, play: Play) -> Iterator[tuple[Task, Position]]:
        """Yield the tasks that `play` may run, and then its handlers."""
        yield from self.walk(compile_play(play))
        yield from self.walk(compile_handlers(play), Position(certain=False))

    def visit(self, task: Task, position: Position) -> Iterator[tuple[Task, Position]]:
        """Leave out the tasks that are not written anywhere."""
        if not task.implicit:
            yield from super().visit(task, position)

    def walk_role(
        self, role: Role, blocks: list[Block], include: Task, position: Position
    ) -> Iterator[tuple[Task, Position]]:
        """Yield the tasks of `role`, and then its handlers."""
        if role.public:  # as in a run, later tasks see its variables
            self._loader.plays[include.play_id].roles.append(role)
        yield from self.walk(blocks, position)
        yield from self.walk(role_handlers(role), position._replace(certain=False))

    def guess_files(self, template: str, include: Task) -> list[str]:
        """Return the files of tasks that `template` may name, given those of its expressions that are known."""

        def rendered_if_known(expression: re.Match[str]) -> str:
            texts = self.texts(Trusted(expression[0], include.origin), include)
            if texts and len(texts) == 1 and texts[0]:
                return texts[0]
            return expression[0]

        name = _TEMPLATE.sub(rendered_if_known, template)
        folders = [path.removesuffix("/x") for path in self._loader.searched_tasks("x", include)]
        return list(filter(self._holds_tasks, files_like(name, folders)))

    def _holds_tasks(self, path: str) -> bool:
        """Whether a file that a templated name matches is a list of tasks, rather than a playbook or variables."""
        try:
            content = self._loader.read_file(path)
        except AuthorError:
            return False
        return is_list(content) and all(
            is_map(item) and not {"hosts", "import_playbook"} & item.keys() for item in content
        )


def files_like(name: str, folders: Iterable[str]) -> list[str]:
    """Return the files that the template `name` may stand for, from the first of `folders` that has any.

    `setup-{{ family }}.yml` finds every `setup-*.yml`. A name that is nothing but templates finds none.
    """
    pattern = "*".join(map(escape, _TEMPLATE.split(name)))
    if has_template(pattern) or pattern.startswith("*/") or not _LITERAL.search(pattern):
        return []
    for folder in folders:
        full_pattern = pattern if pattern.startswith("/") else f"{escape(folder)}/{pattern}"
        matches = glob(full_pattern)  # noqa: PTH207  # str paths
        if matches:
            return sorted(matches)
    return []
