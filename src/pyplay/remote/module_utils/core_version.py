"""The version of ansible-core whose behaviour pyplay matches."""

COMPATIBLE = "2.22.0"
