"""The files of a new role and of a new collection."""

from collections.abc import Mapping
lazy from pathlib import Path

from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.names import is_collection_name, is_role_name

_ROLE_FILES: dict[str, str] = {
    "README.md": "# {name}\n\nWhat this role does, the variables that it takes, and an example play.\n",
    "defaults/main.yml": "---\n# defaults of {name}\n",
    "files/.keep": "",
    "handlers/main.yml": "---\n# handlers of {name}\n",
    "meta/main.yml": (
        "---\ngalaxy_info:\n  author: your name\n  description: what it does\n  license: the licence\n"
        '  min_ansible_version: "2.15"\n  galaxy_tags: []\n\ndependencies: []\n'
    ),
    "tasks/main.yml": "---\n# tasks of {name}\n",
    "templates/.keep": "",
    "tests/inventory": "localhost\n",
    "tests/test.yml": "---\n- hosts: localhost\n  remote_user: root\n  roles:\n    - {name}\n",
    "vars/main.yml": "---\n# variables of {name}\n",
}
_TEST_SETTINGS = {"tests/ansible.cfg": "[defaults]\ninventory = ./inventory\n"}
_BUNDLE_PLAY = (
    "---\n- hosts: localhost\n  connection: local\n  gather_facts: false\n"
    "  vars:\n    apb_action: %s\n  roles:\n    - {name}\n"
)
_NETWORK_PLUGINS = {
    "cliconf_plugins/example.py": "Send commands to the device's command line.",
    "netconf_plugins/example.py": "Send NETCONF requests to the device.",
    "terminal_plugins/example.py": "Recognize the device's prompts and errors.",
    "module_utils/example.py": "Code that the modules of {name} share.",
    "library/example_command.py": "A module that runs commands on the device.",
    "library/example_config.py": "A module that changes the device's configuration.",
    "library/example_facts.py": "A module that gathers the device's facts.",
}
ROLE_TYPES: dict[str, dict[str, str]] = {
    "default": {},
    "container": {
        **_TEST_SETTINGS,
        "meta/container.yml": "---\n# the service's settings for Ansible Container, such as `from` and `ports`\n",
    },
    "apb": {
        **_TEST_SETTINGS,
        **{f"playbooks/{action}.yml": _BUNDLE_PLAY % action for action in ("provision", "deprovision")},
        "apb.yml": (
            "---\nversion: 1.0.0\nname: {name}\ndescription: what it does\nbindable: false\nasync: optional\n"
            "metadata:\n  displayName: {name}\nplans:\n  - name: default\n    description: what it deploys\n"
            "    free: true\n    metadata: {{}}\n    parameters: []\n"
        ),
        "Dockerfile": (
            "FROM ansibleplaybookbundle/apb-base\nCOPY playbooks /opt/apb/actions\n"
            "COPY . /opt/ansible/roles/{name}\nUSER apb\n"
        ),
        "Makefile": "build:\n\tdocker build --tag {name} .\n",
    },
    "network": {path: f'"""{purpose}"""\n' for path, purpose in _NETWORK_PLUGINS.items()},
}
"""The files that each type of role has besides the usual ones. Source: observed with ansible-galaxy 2.21."""
_COLLECTION_FILES: dict[str, str] = {
    "README.md": "# {name}\n\nWhat this collection contains.\n",
    "docs/.keep": "",
    "galaxy.yml": (
        "---\nnamespace: {namespace}\nname: {short}\nversion: 1.0.0\nreadme: README.md\nauthors:\n"
        "  - your name <you@example.com>\ndescription: what it holds\nlicense:\n  - GPL-2.0-or-later\ntags: []\n"
        "dependencies: {{}}\nrepository: https://example.com/repository\nbuild_ignore: []\n"
    ),
    "meta/runtime.yml": "---\nrequires_ansible: '>=2.15.0'\n",
    "plugins/README.md": "# Plugins\n\nEach kind has its directory: `modules`, `filter`, `lookup`, `inventory` …\n",
    "roles/.keep": "",
}


def new_role(name: str, parent: Path, *, force: bool, role_type: str = "default") -> Path:
    """Write the files of a new role into `parent`/NAME; return that directory. `name` may be a path."""
    directory = parent / name
    name = name.rstrip("/").rpartition("/")[2]
    if not is_role_name(name):
        raise ContentError.of(
            "name", f"'{name}' is not a valid role name", help="use letters and digits, with _ . + - allowed inside"
        )
    return _write(directory, _ROLE_FILES | ROLE_TYPES[role_type], {"name": name}, force=force)


def new_collection(name: str, parent: Path, *, force: bool) -> Path:
    """Write the files of a new collection into `parent`/NAMESPACE/NAME; return that directory."""
    if not is_collection_name(name):
        message = f"'{name}' is not a valid collection name"
        raise ContentError.of("name", message, help="write NAMESPACE.NAME in lowercase letters, digits and underscores")
    namespace, short = name.split(".")
    substitutions = {"name": name, "namespace": namespace, "short": short}
    return _write(parent / namespace / short, _COLLECTION_FILES, substitutions, force=force)


def _write(directory: Path, files: Mapping[str, str], substitutions: Mapping[str, str], *, force: bool) -> Path:
    if directory.exists() and not force:
        raise ContentError.of(
            "exists", f"{directory} already exists", help="use --force to overwrite its files with the skeleton's"
        )
    try:
        for name, text in files.items():
            path = directory / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text.format_map(substitutions), encoding="utf-8")
    except OSError as error:
        message = f"cannot write {error.filename}: {error.strerror}"
        raise ContentError.of("unwritable", message, help="choose another directory with --init-path") from error
    return directory
