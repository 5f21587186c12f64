"""A role."""

from typing import Any

from pyplay.plugins.api.ansible.playbook.base import ModelView


class Role(ModelView):
    """One use of a role."""

    _role_name = property(lambda self: str(self.source.name))
    _role_path = property(lambda self: self.source.path)
    _default_vars = property(lambda self: self.get_default_vars())
    _role_vars = property(lambda self: self.get_vars())
    _role_params = property(lambda self: self.get_role_params())
    _role_collection = property(lambda self: self.source.fqcn.removesuffix(self.source.name).rstrip(".") or None)

    def get_name(self, include_role_fqcn: bool = True) -> str:
        """Return the name, with the collection in front if it has one."""
        return self.fqcn if include_role_fqcn else self._role_name

    def get_default_vars(self) -> dict[str, Any]:
        """Return the role's defaults."""
        return dict(self.defaults)

    def get_role_params(self) -> dict[str, Any]:
        """Return the parameters that were passed to the role."""
        return dict(self.params)

    def get_role_path(self) -> str:
        """Return the role's directory."""
        return self.source.path

    def get_direct_dependencies(self) -> list[Role]:
        """Return the roles listed as dependencies in `meta/main.yml`."""
        return list(map(Role, self.source.dependencies))

    def get_all_dependencies(self) -> list[Role]:
        """Return the role's direct and indirect dependencies, in the order in which they run."""
        return [
            dependency for role in self.get_direct_dependencies() for dependency in (*role.get_all_dependencies(), role)
        ]
