"""Splitting `key=value` text."""

from pyplay.source.splitter import parse_kv as parse_kv
from pyplay.source.splitter import split_args as split_args
from pyplay.source.splitter import unquote as unquote
