"""pyinfra: the smallest possible operation on a host."""

from pyinfra.operations import server

server.shell(commands=["true"])
