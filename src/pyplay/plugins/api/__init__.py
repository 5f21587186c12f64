"""What plugins see of pyplay: the modules that they import (`ansible`), and the classes that several of those share.

Their names and signatures are fixed by Ansible's plugin API. Sources: the Ansible documentation ("Developing plugins"),
the plugins of published collections, and the observed behaviour of ansible-core 2.21.
"""
