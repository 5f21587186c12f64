"""A project with a rolling play, for the tests of `pyplay rollback`."""

import json

from command_line import LOCAL_HOSTS, CommandLine

SITE = """
    - hosts: all
      gather_facts: false
      serial: 1
      vars: {f: "{{ top }}/{{ inventory_hostname }}", extras: [], broken_on: ""}
      pre_tasks:
        - {name: Drain, shell: "echo drain {{ inventory_hostname }} $(ls {{ f }}.* 2>/dev/null | wc -l) >>{{ top }}/log"}
      tasks:
        - {name: Configure, template: {src: app.j2, dest: "{{ f }}"}, notify: Restart}
        - {name: Extras, copy: {dest: "{{ f }}.{{ item }}", content: x}, loop: "{{ extras }}", notify: Restart}
        - {name: Validate, shell: "! test -e {{ f }}.broken", check_mode: false, changed_when: false}
        # more
      post_tasks:
        - {name: Check, command: "test {{ inventory_hostname }} != '{{ broken_on }}'", changed_when: false}
        - {name: Enable, shell: "echo enable {{ inventory_hostname }} >>{{ top }}/log"}
      handlers:
        - {name: Restart, shell: "echo restart {{ inventory_hostname }} $(cat {{ f }}) >>{{ top }}/log"}
"""
ROLLBACK = ("rollback", "--auto-approve")
CANARY = "canary-7f3e1b9d"


class Site:
    """A project whose hosts are files in the directory `top`, which is outside it."""

    def __init__(self, directory):
        self.top = directory / "top"
        self.top.mkdir()
        (directory / "project").mkdir()
        self.run = CommandLine(directory / "project")
        self.run.environ["HOME"] = str(directory)
        hosts = f"a\nb\nc\n{LOCAL_HOSTS}top={self.top}\n"
        self.run.write({"ansible.cfg": "[defaults]\ninventory = hosts\n", "hosts": hosts, "site.yml": SITE})

    def apply(self, text, *options, more="", code=0, **environ):
        """Apply a revision whose template is `text`, and return the name of the run."""
        self.run.write({"app.j2": text, "site.yml": SITE.replace("# more", more)})
        self.said = self.run("apply", "site.yml", "--auto-approve", *options, **environ)
        assert self.said.code == code, self.said
        (self.top / "log").write_text("")
        return json.loads(self.run("runs", "applied", "--json").out)[-1]["id"]

    def rollback(self, *options, code=0, **environ):
        done = self.run(*ROLLBACK, *options, **environ)
        assert done.code == code, done
        return done

    @property
    def files(self):
        return {path.name: path.read_text() for path in self.top.iterdir() if path.name != "log"}

    @property
    def log(self):
        return (self.top / "log").read_text().splitlines()


def everywhere(text):
    return dict.fromkeys("abc", text)
