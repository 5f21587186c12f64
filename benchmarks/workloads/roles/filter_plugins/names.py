"""A project's own filter."""


class FilterModule:
    """See Ansible."""

    def filters(self) -> dict[str, object]:
        """Return the filters by name."""
        return {"qualified": "{}.example.org".format}
