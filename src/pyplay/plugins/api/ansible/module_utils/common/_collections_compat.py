"""The abstract collections, under the name that old plugins import."""

from collections.abc import *  # pyright: ignore[reportWildcardImportFromLibrary]
