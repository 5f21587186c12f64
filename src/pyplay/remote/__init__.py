"""The code that runs on managed hosts. It must work on Python 3.6 and use only the standard library.

`runner` is the process that stays on a host and runs modules. `module_utils` is the library for pyplay's own modules,
and `ansible` implements `ansible.module_utils` for modules that were written for Ansible.
"""
