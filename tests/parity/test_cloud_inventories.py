"""Published inventory plugins give the same inventory as under ansible-core, and send the same requests.

The configurations are in `inventories/clouds.yml`. Each is read twice, so that the second run finds the cache.
"""

import json
from functools import cache
from pathlib import Path

import pytest
import yaml
from inventories.compare import Project, Vaulted, as_yaml, differences, without_trust
from inventories.world import CLOUDS, CORES

pytestmark = [pytest.mark.parity, pytest.mark.needs("ip", "openssl"), pytest.mark.full]

TABLE = yaml.safe_load((Path(__file__).parent / "inventories/clouds.yml").read_text())
PLUGINS = TABLE["plugins"]


@cache
def configurations(plugin):
    table = PLUGINS[plugin]
    common = json.dumps(TABLE["common"]).replace("ROLE", table["ROLE"]).replace("STAGE", table["STAGE"])
    cached = {name: value for name, value in TABLE["common"].items() if name.startswith("cache")}
    first, *others = table["configurations"]
    return [json.loads(common) | first, *(cached | each for each in others)]


CONFIGURATIONS = [(plugin, number) for plugin in PLUGINS for number in range(len(configurations(plugin)))]
FIRST_USES = {
    (plugin, option): number for plugin, number in reversed(CONFIGURATIONS) for option in configurations(plugin)[number]
}
OPTIONS = sorted((plugin, option) for plugin, option in FIRST_USES if option != "fails")


@pytest.fixture(scope="module")
def home(world):
    """The world's home directory, with the files that the configurations name."""
    account = {"client_email": "reader@shop.test", "token_uri": "https://oauth2.googleapis.com/token"}
    account["private_key"] = (world.home / "key.pem").read_text()
    for name, text in {**TABLE["files"], "account.json": json.dumps(account)}.items():
        (world.home / name).parent.mkdir(exist_ok=True)
        (world.home / name).write_text(text)
    return world.home


def each_scalar(value, change):
    if isinstance(value, dict):
        return {key: each_scalar(member, change) for key, member in value.items()}
    return [each_scalar(member, change) for member in value] if isinstance(value, list) else change(value)


def project(home, plugin, number, option=None, form=None):
    """Return a configuration, with the scalars of one option written as a `template`, `vaulted` or as `text`."""
    environment = {}

    def placed(value):
        is_account = value == "ACCOUNT"
        return (home / "account.json").read_text() if is_account else value.replace("HOME", str(home))

    def as_template(value):
        if not isinstance(value, str):
            return f"{{{{ {value} }}}}"
        environment[name := f"VALUE_{len(environment)}"] = value
        return f"{{{{ lookup('env', '{name}') }}}}"

    def vaulted(value):
        return value if "{{" in str(value) else Vaulted(value)  # neither program renders a vault value

    config = each_scalar(configurations(plugin)[number], lambda each: placed(each) if isinstance(each, str) else each)
    config.pop("fails", None)
    if form:
        config[option] = each_scalar(config[option], {"template": as_template, "vaulted": vaulted, "text": str}[form])
    file = PLUGINS[plugin]["file"]
    return Project({file: as_yaml({"plugin": plugin, **config})}, ["-i", file, "-e", "team=shop"], environment)


def compare(world, tmp_path, core, ours, theirs):
    """Return pyplay's outcomes for the project `ours`, where they differ from those for `theirs`, and what was said."""
    theirs, they_said = theirs.outcomes(world, core, tmp_path / "project")
    ours, we_said = ours.outcomes(world, "pyplay", tmp_path / "project", compat=core if core == "2.16" else "")
    if core == "2.16":
        ours, theirs = without_trust(ours), without_trust(theirs)
        if len(ours) == len(theirs) == 2 and ours[1][0] == theirs[0][0]:  # its cache loses dates, and the order of keys
            theirs[1][0] = theirs[0][0]
    return ours, differences(ours, theirs), f"{they_said}\n{we_said}"


@pytest.mark.parametrize("core", CORES)
@pytest.mark.parametrize(("plugin", "number"), CONFIGURATIONS)
def test_a_configuration(world, home, tmp_path, plugin, number, core):
    drawn = project(home, plugin, number)
    ours, found, said = compare(world, tmp_path, core, drawn, drawn)
    assert not found, "\n".join([*found, said])
    if not configurations(plugin)[number].get("fails"):
        assert ours[0][0], said
        (inventory, requests), (_, later_requests) = ours
        assert len(inventory["_meta"]["hostvars"]) > 1
        assert len(later_requests) < len(requests)


@pytest.mark.sweep
@pytest.mark.parametrize("core", CORES)
@pytest.mark.parametrize("form", ["template", "vaulted"])
@pytest.mark.parametrize(("plugin", "option"), OPTIONS)
def test_an_option_in_another_form(world, home, tmp_path, plugin, option, form, core):
    """Where ansible-core cannot use a vault value, pyplay takes it for its text: see `differences.md`."""
    drawn = project(home, plugin, FIRST_USES[plugin, option], option, form)
    _, found, said = compare(world, tmp_path, core, drawn, drawn)
    if found and form == "vaulted":
        in_clear = project(home, plugin, FIRST_USES[plugin, option], option, "text")
        _, found, said = compare(world, tmp_path, core, drawn, in_clear)
    if (option, form) == ("cache_plugin", "template") and found:  # ansible-core gives up, and pyplay does without
        assert "results are not cached" in said
    else:
        assert not found, "\n".join([*found, said])


@pytest.mark.parametrize("plugin", PLUGINS)
def test_the_configurations_set_every_documented_option(pyplay, plugin):
    path = f"{CLOUDS}/collections"
    done = pyplay.called("ansible-doc", "-t", "inventory", "--json", plugin, ANSIBLE_COLLECTIONS_PATH=path)
    documented = json.loads(done.out)[plugin]["doc"]["options"].keys()
    assert documented - {option for name, option in OPTIONS if name == plugin} <= {"plugin"}
