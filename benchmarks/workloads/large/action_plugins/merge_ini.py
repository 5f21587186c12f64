"""Render several INI templates, merge them, and write the result to the host."""

import configparser
import io
from pathlib import Path

from ansible.plugins.action import ActionBase
from ansible.template import trust_as_template


class ActionModule(ActionBase):
    TRANSFERS_FILES = True

    def run(self, tmp: None = None, task_vars: dict | None = None) -> dict:
        super().run(tmp, task_vars)
        merged, text = configparser.ConfigParser(), io.StringIO()
        for name in self._task.args["sources"]:
            template = Path(self._find_needle("templates", name)).read_text()
            merged.read_string(self._templar.template(trust_as_template(template)))
        merged.write(text)
        task = self._task.copy()
        task.args = {"content": text.getvalue(), "dest": self._task.args["dest"]}
        copy = self._shared_loader_obj.action_loader.get(
            "copy",
            task=task,
            connection=self._connection,
            play_context=self._play_context,
            loader=self._loader,
            templar=self._templar,
            shared_loader_obj=self._shared_loader_obj,
        )
        return copy.run(task_vars=task_vars)
