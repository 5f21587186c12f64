"""As on hosts."""

from pyplay.remote.ansible.module_utils.datatag import native_type_name as native_type_name
