"""A cache in JSON files, for plugins that derive from it."""

from pyplay.plugins.api.ansible.plugins.cache import BaseFileCacheModule

CacheModule = BaseFileCacheModule
