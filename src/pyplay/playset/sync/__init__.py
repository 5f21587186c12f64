"""The `apply` stage of a playset. To *sync* an application is to plan and apply its playbook.

This package holds the playset controller, the storage of its state in the ledger, and the child processes that work on
the hosts.
"""
