"""As on hosts. Many plugins use it, and imported from here its bytecode is cached."""

from pyplay.remote.ansible.module_utils.common.process import *
