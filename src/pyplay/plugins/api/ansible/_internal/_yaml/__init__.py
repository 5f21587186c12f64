"""The package `ansible._internal._yaml`."""
