"""The fake guest that the stand-in libraries in this directory connect to."""

import subprocess
from pathlib import Path


def run(*words, stdin=b""):
    done = subprocess.run(["chroot", "/tmp/guest", *words], input=stdin, capture_output=True, check=False)
    return done.returncode, done.stdout, done.stderr


def file(path):
    return Path(f"/tmp/guest/{path}")
