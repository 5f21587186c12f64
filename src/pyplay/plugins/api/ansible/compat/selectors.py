"""The standard library's `selectors`, under the name that ansible-core 2.19 has removed."""

from selectors import *  # pyright: ignore[reportWildcardImportFromLibrary]  # all of it is passed on
