"""Disposable Linux hosts (real systemd, sshd, sudo, apt) on one machine, without Docker.

Each host is a systemd-nspawn guest: an overlay over one shared base image, a private network namespace on the bridge
lab0, and a cgroup of its own. Mounts live in the guest's private mount namespace, so they end with it.
"""
