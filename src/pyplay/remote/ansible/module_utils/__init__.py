"""pyplay's implementation of `ansible.module_utils`, for third-party modules.

It is written from Ansible's documented behaviour, so public names and signatures are fixed by Ansible. A file is sent
to a host only if the module imports it.
"""
