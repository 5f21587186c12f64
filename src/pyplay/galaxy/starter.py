"""The files of a first project, which runs on this machine and writes only into its own directory."""

import os
from contextlib import ExitStack, suppress
from pathlib import Path

from pyplay.galaxy.errors import ContentError

FILES = {
    "ansible.cfg": """\
# pyplay reads this file when it starts in this directory. `pyplay config list` shows all settings.
[defaults]
inventory = inventory.yml
""",
    "inventory.yml": """\
# The hosts to manage, in groups.
web:
  hosts:
    localhost:
      ansible_connection: local
      ansible_python_interpreter: "{{ ansible_playbook_python }}"
      hello_directory: "{{ playbook_dir }}/output"
    # Any host that `ssh` can reach, and that has Python 3:
    # web1.example.com:
    #   ansible_user: deploy
""",
    "site.yml": """\
# Run it:                     pyplay site.yml
# See what a change would do: pyplay plan site.yml -e hello_greeting=Goodbye
- name: Say hello
  hosts: web
  roles:
    - hello
""",
    "roles/hello/defaults/main.yml": """\
# The inventory and `-e` override these values.
hello_greeting: Hello
hello_directory: "{{ ansible_facts.user_dir }}/hello"
""",
    "roles/hello/tasks/main.yml": """\
# `pyplay doc template` describes a module's options.
- name: Make the directory
  ansible.builtin.file:
    path: "{{ hello_directory }}"
    state: directory
    mode: "0755"

- name: Write the greeting
  ansible.builtin.template:
    src: hello.txt.j2
    dest: "{{ hello_directory }}/hello.txt"
    mode: "0644"
  notify: Report the new greeting
""",
    "roles/hello/handlers/main.yml": """\
# A handler runs only after a task that notifies it has changed something.
- name: Report the new greeting
  ansible.builtin.debug:
    msg: "The greeting is in {{ hello_directory }}/hello.txt"
""",
    "roles/hello/templates/hello.txt.j2": """\
{{ hello_greeting }} from {{ inventory_hostname }}, which runs {{ ansible_facts.distribution }}.
""",
}


def new_project(directory: Path) -> None:
    """Write `FILES` into `directory`, which may exist. Raises ContentError, and then leaves nothing behind."""
    if taken := [name for name in FILES if _is_taken(directory, Path(name))]:
        message = f"{directory} already has {', '.join(taken)}"
        raise ContentError.of("exists", message, help="name a new directory; existing files are never replaced")
    try:
        with ExitStack() as undo:
            for name, text in FILES.items():
                path = directory / name
                for parent in reversed(path.parents):
                    if not parent.is_dir():
                        parent.mkdir(0o755)  # the ansible.cfg of a directory that everyone can write to is ignored
                        undo.callback(_remove, parent)
                with path.open("x", encoding="utf-8") as file:
                    undo.callback(_remove, path)
                    file.write(text)
            undo.pop_all()
    except OSError as error:
        reason = "it is not a directory" if isinstance(error, FileExistsError) else error.strerror
        message = f"cannot write {error.filename or directory}: {reason}"
        raise ContentError.of("unwritable", message, help="choose another directory") from error


def _is_taken(directory: Path, name: Path) -> bool:
    """Whether the file `name` exists, or would be written through a link that may lead out of `directory`."""
    has_link = any(os.path.islink(directory / parent) for parent in name.parents[:-1])  # noqa: PTH114  # never raises
    return has_link or os.path.lexists(directory / name)


def _remove(path: Path) -> None:
    with suppress(OSError):
        path.rmdir() if path.is_dir() else path.unlink()
