"""Registering and masking the run's secrets."""

lazy from collections.abc import Iterable, Mapping

lazy from pyplay.plugins.api.run import PluginRun


def members_for(run: PluginRun) -> Mapping[str, object]:
    """Return the functions of the module."""

    def register_secret(value: str, /) -> str:
        run.secrets.add(value)
        return value

    def register_secrets(values: Iterable[str], /) -> None:
        for value in values:
            run.secrets.add(value)

    def mask_secrets(value: str, /, *, mask_placeholder: str = "$REDACTED$") -> str:
        return run.secrets.replace(value, mask_placeholder)

    return {function.__name__: function for function in (register_secret, register_secrets, mask_secrets)}
