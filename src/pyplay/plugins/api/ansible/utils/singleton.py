"""Classes with one instance."""

from typing import Any


class Singleton(type):
    """A metaclass whose classes have one instance each."""

    def __call__(cls, *args: Any, **kwargs: Any) -> Any:
        """Return the single instance, creating it on the first call."""
        if "_the_instance" not in vars(cls):
            cls._the_instance = super().__call__(*args, **kwargs)
        return cls._the_instance
