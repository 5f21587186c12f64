"""The version of ansible-core whose behaviour pyplay matches."""

COMPATIBLE = "2.22.0"

COMPAT_NOTE = (
    "to accept the old syntax, set compat = 2.18 under [pyplay] in ansible.cfg; "
    "compat = 2.16 also renders templates as that release did"
)
"""What each refusal of an old form adds, on the controller and on hosts."""
