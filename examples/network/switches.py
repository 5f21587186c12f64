"""Serve stand-ins for Cisco IOS switches on 127.0.0.1, so that the example needs no hardware.

usage: python switches.py [COUNT [FIRST_PORT]]

They know the few commands that the example sends, and keep their configuration in memory. They prove nothing about IOS.
"""

import asyncio
import contextlib
import re
import sys

import asyncssh

USER, PASSWORD, ENABLE_PASSWORD = "admin", "example-login", "example-enable"
FIRST_PORT = 2201
SECTIONS = ("interface ", "router ", "line ", "vlan ")
SETTINGS = ("hostname", "description", "mtu", "shutdown", "speed", "ip domain name", "ip address")  # one value each
LISTS = ("ntp server", "logging host", "ip route", "ip name-server", "username", "name", "switchport")
INVALID = "% Invalid input detected at '^' marker."


class Switch:
    """One switch. `config` maps each top-level line to the lines below it."""

    def __init__(self, name):
        self.name = name
        self.config = {
            f"hostname {name}": {},
            "interface GigabitEthernet1": {"description uplink": {}},
            "interface GigabitEthernet2": {"shutdown": {}},
        }

    def running_config(self, pattern="", *, sections=True):
        shown = {head: body for head, body in self.config.items() if re.search(pattern, head)}
        return "\n".join("\n ".join([head, *(body if sections else ())]) for head, body in shown.items())


class Shell:
    """One login. `mode` is the end of its prompt."""

    def __init__(self, switch, process):
        self.switch, self.process, self.mode, self.section = switch, process, ">", None

    async def serve(self):
        with contextlib.suppress(asyncssh.Error, EOFError, OSError):
            while True:
                line = await self.ask(self.switch.name + self.mode)
                if output := line and await self.answer(line):
                    self.write(output + "\n")
        self.process.exit(0)

    def write(self, text):
        self.process.stdout.write(text.replace("\n", "\r\n"))

    async def ask(self, prompt, *, echo=True):
        self.write(prompt)
        line = (await self.process.stdin.readuntil(("\r", "\n"))).strip()
        self.write(f"{line if echo else ''}\n")
        return line

    async def answer(self, line):
        if self.mode.startswith("(config"):
            return self.configure(line)
        is_enabled = self.mode == "#"
        listing = re.fullmatch(r"show (?:running|startup)-config(?: all)?(?: \| (section|include) (.*))?", line)
        if line == "enable":
            if not is_enabled and await self.ask("Password: ", echo=False) != ENABLE_PASSWORD:
                return "% Bad secrets"
            self.mode = "#"
        elif line == "disable":
            self.mode = ">"
        elif line == "exit":
            raise EOFError
        elif line == "show privilege":
            return f"Current privilege level is {15 if is_enabled else 1}"
        elif line == "show version":
            return f"Cisco IOS Software, stand-in, Version 15.9(3)M\n{self.switch.name} uptime is 1 minute"
        elif is_enabled and listing:
            return self.switch.running_config(listing[2] or "", sections=listing[1] != "include")
        elif is_enabled and line == "configure terminal":
            self.mode = "(config)#"
        elif is_enabled and line == "clear counters":
            await self.ask('Clear "show interface" counters on all interfaces [confirm]')
        elif not line.startswith(("terminal ", "show ", "dir", "write", "copy running-config")) or listing:
            return INVALID
        return ""

    def configure(self, line):
        text = line.removeprefix("no ")
        setting = next((name for name in SETTINGS if text.startswith(name)), None)
        if line == "end" or (line == "exit" and self.section is None):
            self.mode, self.section = "#", None
        elif line == "exit":
            self.mode, self.section = "(config)#", None
        elif line.startswith(SECTIONS):
            self.mode, self.section = "(config-if)#", self.switch.config.setdefault(line, {})
        elif setting or text.startswith(LISTS + SECTIONS):
            lines = self.switch.config if self.section is None else self.section
            for old in [old for old in lines if old.startswith(setting or text)]:
                del lines[old]
            if text == line:
                lines[line] = {}
        else:
            return INVALID
        return ""


class Login(asyncssh.SSHServer):
    def password_auth_supported(self):
        return True

    def validate_password(self, username, password):
        return (username, password) == (USER, PASSWORD)


def listen(switch, port, host_key, shell=Shell, login=Login, **options):
    """Start the SSH server of `switch`."""
    return asyncssh.listen(
        "127.0.0.1",
        port,
        server_factory=login,
        server_host_keys=[host_key],
        process_factory=lambda process: shell(switch, process).serve(),
        line_editor=False,
        **options,
    )


async def main(count=3, first_port=FIRST_PORT):
    host_key = asyncssh.generate_private_key("ssh-ed25519")
    try:
        for number in range(count):
            await listen(Switch(f"sw{number + 1}"), first_port + number, host_key)
    except OSError as error:
        sys.exit(f"{error.strerror}; are the switches running already?")
    print(f"sw1 to sw{count} listen on ports {first_port} to {first_port + count - 1}; Ctrl-C ends them", flush=True)
    await asyncio.Event().wait()


if __name__ == "__main__":
    with contextlib.suppress(KeyboardInterrupt):
        asyncio.run(main(*map(int, sys.argv[1:3])))
