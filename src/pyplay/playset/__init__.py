"""Playsets: generators and a template make applications, which are synced in steps. See `docs/playsets.md`."""
