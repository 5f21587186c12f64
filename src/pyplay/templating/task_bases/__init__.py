"""The base classes of the plugins that take part in a task: action, become, connection and shell plugins.

Their names and signatures are fixed by Ansible's plugin API. `workers.plugins` runs the plugins.
Sources: the Ansible documentation ("Developing plugins"), the plugins of published collections, and the observed
behaviour of ansible-core 2.21.
"""
