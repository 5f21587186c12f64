"""Custom facts: the `*.fact` files in a host's facts.d directory, and the output of facter and ohai.

A fact file contains JSON or INI, or is a program that prints one of them.
"""

import os

from pyplay.remote.module_utils.facts.root import Root


def collect(root: Root, directory: str, warn: object) -> dict:
    """Return the fact `local`, which maps the name of each `*.fact` file in `directory` to its content.

    `warn(text)` is called for each file that cannot be used.
    """
    facts = {}
    if not directory:
        return {"local": facts}
    for name in root.names(directory):
        if not name.endswith(".fact"):
            continue
        path = root.path(os.path.join(directory, name))
        key = name[: -len(".fact")]
        try:
            if os.access(path, os.X_OK):
                text = _run(path) if root.is_real_host else root.run([os.path.join(directory, name)]) or ""
            else:
                with open(path, "rb") as stream:
                    text = stream.read().decode("utf-8")
            facts[key] = parse(text)
        except (OSError, ValueError) as error:
            facts[key] = "the fact file %s cannot be used: %s" % (path, error)
            warn(facts[key])
    return {"local": facts}


def _run(path: str) -> str:
    from pyplay.remote.module_utils import process  # noqa: PLC0415  # needed only for executable fact files

    rc, out, err = process.run([path])
    if rc != 0:
        raise ValueError("it exited with status %d, %s" % (rc, err.strip()))
    return out


def parse(text: str) -> object:
    """Parse `text` as JSON, or as INI if it is not JSON. Raises ValueError."""
    import json  # noqa: PLC0415  # most hosts have no local facts

    try:
        return json.loads(text)
    except ValueError:
        pass
    import configparser  # noqa: PLC0415  # rarely needed

    parser = configparser.ConfigParser()
    try:
        parser.read_string(text)
    except configparser.Error as error:
        raise ValueError("neither JSON nor INI: %s" % str(error).replace("\n", " ")) from error
    return {section: {key: _value(parser, section, key) for key in parser[section]} for section in parser.sections()}


def _value(parser: object, section: str, key: str) -> str:
    """Return a value with %(name)s interpolated, or as written if interpolation fails."""
    import configparser  # noqa: PLC0415  # rarely needed

    try:
        return parser.get(section, key)
    except configparser.InterpolationError:
        return parser.get(section, key, raw=True)


def facter(root: Root) -> dict:
    """Return Puppet's facts, if facter is installed."""
    text = root.run(["facter", "--json", "--puppet"]) or root.run(["facter", "--json"])
    return _parse_with_prefix("facter_", text)


def ohai(root: Root) -> dict:
    """Return Chef's facts, if ohai is installed."""
    return _parse_with_prefix("ohai_", root.run(["ohai"]))


def _parse_with_prefix(prefix: str, text: object) -> dict:
    if not text:
        return {}
    import json  # noqa: PLC0415  # rarely needed

    try:
        values = json.loads(text)
    except ValueError:
        return {}
    return {prefix + name: value for name, value in values.items()}
