"""Learn the secrets of a module call, so that they are masked in output. Arguments and results stay as they are.

A host may have chosen any of these texts. So they count as derived secrets, and their number is bounded.
"""

from collections.abc import Iterable

from pyplay.base.source.shapes import ModuleOptions, Result, is_list
from pyplay.remote.module_utils.no_log import logins_in, texts_in
lazy from pyplay.language.templating.secrets import SecretTexts

_MAX_SECRETS = 5000
_MIN_TOKEN = 20


def learn_from_arguments(secrets: SecretTexts, args: ModuleOptions, no_log_options: Iterable[str]) -> list[str]:
    """Add the secret arguments of a call to `secrets`. Return all the secrets that occur in `args`."""
    for text in texts_in([args[name] for name in no_log_options if name in args])[:_MAX_SECRETS]:
        secrets.add(text, derived=True)
    joined = "\0".join(texts_in(args))
    learn_url_logins(secrets, joined)
    return secrets.parts_of(joined)


def learn_url_logins(secrets: SecretTexts, text: str) -> None:
    """Add the `user:password` of the URLs in `text` to `secrets`. The password alone may be a common word.

    A long user without a password is taken for a token.
    """
    for login in logins_in(text)[:_MAX_SECRETS]:
        if login.partition(":")[2] or len(login) >= _MIN_TOKEN:
            secrets.add(login, derived=True)


def learn_from_result(secrets: SecretTexts, result: Result) -> None:
    """Move the secrets that a module names, such as the values of its `no_log` options, from `result` to `secrets`."""
    if is_list(named := result.pop("_secrets", None)):
        texts = [str(text) for text in named[:_MAX_SECRETS]]
        for text in texts:
            secrets.add(text, derived=True)
        secrets.add_short_within(result, texts)
