"""Private modules of ansible-core that published plugins import."""
