"""Draw the README's picture from a real plan on a throw-away SSH host.

python examples/picture.py docs/guides/plan.svg
"""

from __future__ import annotations

import io
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from rich.console import Console
from rich.text import Text

PLAYBOOK = """
- name: Shop
  hosts: all
  gather_facts: false
  tasks:
    - name: Configure the shop
      copy: {dest: ~/shop.conf, content: "port={{ shop_port | default(80) }}\\n", mode: "0644"}
      notify: Reload the shop
    - name: Create the cache
      file: {path: ~/cache, state: directory, mode: "0750"}
      when: shop_port is defined
  handlers:
    - name: Reload the shop
      command: echo reloading
"""
COMMAND = "plan site.yml -e shop_port=8080 -o shop.plan"


def plan(directory: Path) -> str:
    """Return the coloured plan of a change, with the host's temporary home written as `~`."""
    (directory / "site.yml").write_text(PLAYBOOK)
    environ = {
        "PATH": os.environ["PATH"],
        "HOME": str(directory),
        "ANSIBLE_INVENTORY": "hosts/inventory.ini",
        "ANSIBLE_FORCE_COLOR": "1",
    }

    def pyplay(words: str) -> str:
        command = [sys.executable, "-m", "pyplay", *words.split()]
        return subprocess.check_output(command, cwd=directory, env=environ, text=True)

    serve = [sys.executable, Path(__file__).resolve().with_name("embedded_hosts.py"), "--hosts=1", "--dir=hosts"]
    with subprocess.Popen([*serve, "--until-eof"], cwd=directory, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as up:
        if not up.stdout or up.stdout.readline() != b"ready\n":
            raise SystemExit("the host did not start")
        pyplay("apply site.yml --auto-approve")
        return re.sub(re.escape(str(directory)) + r"/hosts/\S*?demo1", "~", pyplay(COMMAND))


def main(picture: str) -> None:
    """Write the picture."""
    with tempfile.TemporaryDirectory() as directory:
        shown = plan(Path(directory).resolve())
    console = Console(record=True, width=80, file=io.StringIO())
    console.print(Text(f"$ pyplay {COMMAND}", style="bold"), Text.from_ansi(shown.rstrip()), sep="\n")
    drawing = console.export_svg(title="", unique_id="plan")
    Path(picture).write_text(re.sub(r"@font-face \{.*?\}", "", drawing, flags=re.DOTALL))  # it would download fonts


if __name__ == "__main__":
    main(*sys.argv[1:])
