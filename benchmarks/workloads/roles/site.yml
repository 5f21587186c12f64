# A small project in the style of public roles, for cluster.py. It needs community.general, and writes only below `work`.
- hosts: all
  gather_subset: [min]
  roles: [base, site]
