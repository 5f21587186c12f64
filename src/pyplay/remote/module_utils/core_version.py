"""The release of ansible-core whose behaviour pyplay has."""

COMPATIBLE = "2.21.5"
