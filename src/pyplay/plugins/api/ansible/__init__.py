"""The `ansible` package of plugins. Each file here is the module of the same name: to offer one more, add a file.

Every run gets its own copy of a module, with the file's public names (see `loading.importer`). A `lazy` import
is for annotations only, and plugins do not see it. A file may also define:

- `members_for(run)`, which returns further members, such as those that depend on the run's settings.
- `BUILTINS` and `builtin_members(name)`: the submodules that stand for ansible-core's own plugins, and their members.

A module of `ansible.module_utils` that has no file here is the one that hosts get, from `remote/ansible`. So is any
name that its file lacks.
"""

from pyplay.plugins.api.ansible.release import members_for as members_for
