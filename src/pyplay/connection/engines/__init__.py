"""Containers, chroots and jails, entered by a program on the controller."""
