"""Store a plan in a file, and decide whether a file may be applied, and with which options.

Suppose that one CI job runs `pyplay plan -o site.plan site.yml`, and another `pyplay apply site.plan`:

1. `plan_file` encodes the plan, its options and its snapshot, without passwords.
2. A plan holds secrets and decides what runs on hosts. So `archive` encrypts and signs it with the user's key.
3. In the second job, `archive` verifies the signature. Only then does `plan_file` decode anything.
4. That job has its vault password in another file. `overrides` puts its `--vault-password-file` in place of the saved
   one. The inventory, tags and variables stay as they were reviewed.
"""
