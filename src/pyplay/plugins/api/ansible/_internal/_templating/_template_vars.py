"""The variables that a template file sees."""

lazy from collections.abc import Mapping

from pyplay.language.templating.file_variables import file_variables
from pyplay.language.templating.scope import MapScope
lazy from pyplay.plugins.api.run import PluginRun


def members_for(run: PluginRun) -> Mapping[str, object]:
    """Return `generate_ansible_template_vars`."""

    def generate(path: str, fullpath: str | None = None, dest_path: str | None = None, **_: object) -> object:
        return dict(file_variables(fullpath or path, path, dest_path, MapScope({}), run.settings))

    return {"generate_ansible_template_vars": generate}
