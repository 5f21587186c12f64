"""Connections to containers, pods, chroots and jails, through a program on the controller such as `docker exec`."""
