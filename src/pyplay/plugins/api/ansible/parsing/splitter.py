"""Splitting `key=value` text."""

from pyplay.base.source.splitter import parse_kv as parse_kv
from pyplay.base.source.splitter import split_args as split_args
from pyplay.base.source.splitter import unquote as unquote
