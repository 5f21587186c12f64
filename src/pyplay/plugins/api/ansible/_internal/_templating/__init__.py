"""The package `ansible._internal._templating`."""
