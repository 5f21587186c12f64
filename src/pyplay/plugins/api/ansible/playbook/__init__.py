"""Plays, roles and tasks as callback and action plugins see them.

Each class wraps an object of pyplay's own model (`language.playbook.model`), and offers the attributes of Ansible's
class. Source: the attributes that published plugins read, observed with ansible-core 2.21.
"""
