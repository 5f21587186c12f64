"""Mask the secrets in the error of a removal.

If the task was deleted, this run has never read its secrets. So they are taken from its arguments in the ledger.
"""

import re
from collections.abc import Collection

from pyplay.base.source.shapes import ModuleOptions
from pyplay.language.templating.secrecy.hidden import is_common
from pyplay.language.templating.secrets import SecretTexts
from pyplay.remote.module_utils.no_log import MASK, mask_logins, texts_in
from pyplay.remote.module_utils.secret_names import names_secret
lazy from pyplay.state.plan.model.removals import Removal

_WORD = re.compile(r"\w+")


def masked_error(error: str, removal: Removal, arguments: ModuleOptions, encrypted: Collection[str]) -> str:
    """Return `error` without the passwords among `arguments`.

    If `removal` is secret, or all arguments are `encrypted` as under `no_log`, nothing says which value is the secret.
    All are masked then, and so are their words, apart from short ordinary ones.
    """
    is_private = removal.is_secret or all(name in encrypted for name in arguments)
    values = [value for name, value in arguments.items() if is_private or names_secret(name)]
    if removal.is_secret:
        values += (removal.key.identity, removal.claim.route, [need.identity for need in removal.entry.needs])
    texts = {" ".join(text.split()) for text in texts_in(values)}  # `error` has no other spaces either
    words = texts.union(word for text in texts for word in _WORD.findall(text) if not is_common(word))
    secrets = SecretTexts()
    for word in words:
        secrets.add(word)
    # `SecretTexts` ignores very short texts.
    return _WORD.sub(lambda word: MASK if word[0] in words else word[0], secrets.mask(mask_logins(error)))
