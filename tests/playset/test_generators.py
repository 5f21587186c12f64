"""The generators that need no server."""

from __future__ import annotations

import asyncio
import os
from pathlib import Path

import asyncssh
import pytest
from playset_site import numbered

from pyplay.playset.errors import PlaysetError
from pyplay.playset.git import Repositories

EU = {"name": "region_eu", "name_normalized": "region-eu", "labels": {"tier": "gold"}, "vars": {"zone": "west"}}
H3 = {"name": "h3", "name_normalized": "h3", "labels": {}, "vars": {"size": 3}}


def merged(*generators):
    return {"merge": {"merge_keys": ["n"], "generators": list(generators)}}


def program(script, **more):
    return {"plugin": {"command": ["sh", "-c", script], **more}}


@pytest.mark.parametrize(("generator", "expected"), [
    (numbered(1, "1", 1.5, None, [True]), [{"n": 1}, {"n": "1"}, {"n": 1.5}, {"n": None}, {"n": [True]}]),
    (numbered(1) | {"values": {"next": "{{ n + 1 }}"}}, [{"n": 1, "values": {"next": 2}}]),
    (numbered(1, 2, 3) | {"selector": {"n": [1, "3"]}}, [{"n": 1}, {"n": 3}]),
    (numbered(1, 2) | {"selector": [{"key": "n", "operator": "In", "values": [1, 2]}, {"key": "n", "operator": "NotIn", "values": [1]}]}, [{"n": 2}]),
    (numbered({"a": 1}, {}) | {"selector": {"key": "n.a", "operator": "DoesNotExist"}}, [{"n": {}}]),
    ({"matrix": [numbered(1, 2), {"list": [{"m": "{{ n * 2 }}"}]}]}, [{"n": 1, "m": 2}, {"n": 2, "m": 4}]),
    ({"matrix": [numbered([{"m": 1}]), {"list": "{{ n }}"}]}, [{"n": [{"m": 1}], "m": 1}]),
    (merged(numbered(1, 2, a=0), numbered(2, 3, a=1, b=1), numbered(2, a=2)), [{"n": 1, "a": 0}, {"n": 2, "a": 2, "b": 1}]),
    ({"matrix": [merged(numbered(1), numbered(1, a=1)), {"matrix": [numbered(1), {"list": [{"b": "{{ a }}"}]}]}]}, [{"n": 1, "a": 1, "b": 1}]),
    ({"inventory": {"groups": "region_*", "labels": {"tier": "gold"}}}, [EU]),
    ({"inventory": {"groups": "region_eu"}, "values": {"z": "{{ vars.zone }}"}}, [EU | {"values": {"z": "west"}}]),
    ({"inventory": {"hosts": "all", "vars": {"size": 3}}}, [H3]),
    ({"inventory": {"hosts": "region_us", "flat_list": True}}, [{"members": [H3]}]),
])  # fmt: skip
def test_each_generator_gives_its_parameters(site, generator, expected):
    assert site.generate(generator) == expected


@pytest.mark.parametrize(("generator", "message"), [
    ({"matrix": [numbered(1), numbered(2)]}, "`n` two values: 1 and 2"),
    ({"matrix": [numbered("{{ m }}"), {"list": [{"m": 1}]}]}, "'m' is undefined"),
    (merged(numbered(1, 1), numbered(1)), "not unique"),
    (merged(numbered(1), {"list": [{}]}), "incomplete"),
    ({"git": {"repo": "nowhere", "files": "*"}}, "nowhere"),
    (program("echo broken >&2; exit 3"), "exited with status 3: broken"),
    (program("echo text"), "not valid JSON"),
    (program("echo {}"), "did not return a list of parameter sets"),
    (program("sleep 60", timeout=0.05), "took more than 0.05 s"),
    ({"plugin": {"command": ["./missing"]}}, "cannot run"),
])  # fmt: skip
def test_a_failing_generator_is_an_error_with_its_location(site, generator, message):
    with pytest.raises(PlaysetError, match=f"generate:.*{message}") as caught:
        site.generate(generator)
    assert caught.value.diagnostics[0].origin.line > 3


def test_an_unreadable_inventory_is_not_an_empty_one(site):
    site.write({"dynamic": "#!/bin/sh\nexit 1\n"})
    with pytest.raises(PlaysetError, match="generate:"):
        site.generate({"inventory": {"hosts": "all"}}, inventory=("hosts.ini", "dynamic"))


def test_a_plugin_program_gets_the_request_and_the_token(site):
    site.write(
        {
            "token": "abc\n",
            "plugin": """#!/bin/sh\necho '{"output": {"parameters": [{"values": 1, "token": "'$PYPLAY_TOKEN'", "got": '$(cat)'}]}}'""",
        }
    )
    given = {"input": {"parameters": {"a": 1}}}
    sets = site.generate({"plugin": {"command": ["./plugin"], "parameters": {"a": 1}, "token_file": "token"}})
    assert sets == [{"token": "abc", "got": {"applicationSetName": "shop", **given}, "generator": given}]


@pytest.mark.long
def test_git_directories_and_files(site):
    site.commit(
        {
            "apps/My_App/c.json": '{"a": "{{ 1 + 1 }}", "b": 1}',
            "apps/old/deep/c.yml": "[{a: 1}, {a: 2}]",
            "apps/.hidden/x": "",
        }
    )
    (site.root / "repo/apps/old/c.json").symlink_to("/etc/passwd")
    site.commit({})
    path = {
        "path": "apps/My_App",
        "segments": ["apps", "My_App"],
        "basename": "My_App",
        "basename_normalized": "my-app",
    }
    directories = [{"path": "apps/old", "exclude": True}, "apps/*"]
    assert site.generate({"git": {"repo": "repo", "directories": directories, "path_param_prefix": "p"}}) == [
        {"p": {"path": path}}
    ]
    with pytest.raises(PlaysetError, match=r"the link apps/old/c\.json leads to no file of the repository"):
        site.generate({"git": {"repo": "repo", "files": "apps/*/c.*"}})
    site.git("rm", "-q", "apps/old/c.json")
    site.commit({})
    sets = site.generate(
        {"git": {"repo": f"file://{site.root}/repo", "files": "apps/*/c.*"}, "values": {"a": "{{ a }}"}}
    )
    assert sets == [
        {
            "a": "{{ 1 + 1 }}",
            "b": 1,
            "values": {"a": "{{ 1 + 1 }}"},
            "path": path | {"filename": "c.json", "filename_normalized": "c.json"},
        }
    ]
    assert [
        each["a"] for each in site.generate({"git": {"repo": "repo", "revision": "main", "files": "**/*.yml"}})
    ] == [1, 2]


def test_a_file_cannot_blow_up_through_aliases(site):
    site.commit(
        {"c.yml": "a0: &a0 [1]\n" + "".join(f"a{n + 1}: &a{n + 1} [{f'*a{n},' * 3}{'1,' * 300}]\n" for n in range(30))}
    )
    with pytest.raises(PlaysetError, match=r"aliases in c\.yml .* expand to more than"):
        site.generate({"git": {"repo": "repo", "files": "c.yml"}})


@pytest.mark.skipif(not Path("/usr/bin/ssh").exists(), reason="needs OpenSSH's client")
def test_git_over_ssh(site):
    site.commit({"a": "text"})

    class Open(asyncssh.SSHServer):
        def begin_auth(self, username):
            return False

    async def copy(reader, writer):
        while data := await reader.read(65536):
            writer.write(data)
        writer.write_eof()

    async def serve(process):
        child = await asyncio.create_subprocess_shell(process.command, stdin=-1, stdout=-1)
        await asyncio.gather(copy(process.stdin, child.stdin), copy(child.stdout, process.stdout))
        process.exit(await child.wait())

    async def fetch():
        keys = [asyncssh.generate_private_key("ssh-ed25519")]
        async with asyncssh.listen(
            "127.0.0.1", 0, server_factory=Open, server_host_keys=keys, process_factory=serve, encoding=None
        ) as server:
            environ = {
                **os.environ,
                "GIT_SSH_COMMAND": "ssh -F none -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null",
            }
            return await asyncio.to_thread(
                Repositories(site.root / "cache", environ).get, f"ssh://127.0.0.1:{server.get_port()}{site.root}/repo"
            )

    repository = asyncio.run(fetch())
    assert repository.read(repository.entries(repository.commit("main"))) == [b"text"]
