"""Find the subclasses of a class."""


def get_all_subclasses(cls):
    """Return all direct and indirect subclasses of `cls`."""
    subclasses = set()
    pending = [cls]
    while pending:
        children = [child for child in pending.pop().__subclasses__() if child not in subclasses]
        subclasses.update(children)
        pending += children
    return subclasses
