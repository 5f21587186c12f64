"""Plugins and local modules that were written for Python 3.12 work as they did there."""

import subprocess
import sys

import pytest
from command_line import LOCAL_HOSTS

from pyplay.language.templating.filters.dates import to_datetime
from pyplay.language.templating.filters.encoding import b64decode
from pyplay.plugins.loading.type_names import with_core_names


@pytest.mark.parametrize(
    ("text", "urlsafe", "expected"),
    [
        ("YQ==Yg==", False, "a"),
        ("YQ==\n# comment", False, "a"),
        ("YQ= =Yg==", False, "a"),
        ("YWI=x", False, "ab"),
        ("YWJj=YQ==", False, "abca"),
        ("Y=Q==", False, "a"),
        ("Pz8-Pw==Yg==", True, "??>?"),
        ("Pz8+Pw", True, "??>?"),
    ],
)
def test_b64decode_stops_at_the_padding(text, urlsafe, expected):
    assert b64decode(text, urlsafe=urlsafe) == expected


@pytest.mark.parametrize(
    ("text", "pattern", "expected"),
    [
        ("Jan 09 06:25:01", "%b %d %H:%M:%S", "1900-01-09 06:25:01"),
        ("Jan  9", "%b %e", "1900-01-09 00:00:00"),
        ("09 %Y", "%d %%Y", "1900-01-09 00:00:00"),
        ("29.02.24", "%d.%m.%y", "2024-02-29 00:00:00"),
    ],
)
def test_to_datetime_needs_no_year(text, pattern, expected):
    assert str(to_datetime(text, pattern)) == expected


def test_the_type_test_accepts_the_names_of_ansible_cores_classes():
    test = with_core_names(lambda *arguments: arguments)
    assert test("a", "list[_AnsibleTaggedStr]")[1] == ["list[_AnsibleTaggedStr]", "list[str]"]
    assert test(1, "n", {"_AnsibleTaggedInt": "n", "AnsibleUnicode": "a", "str": "b"})[2].items() >= {
        ("int", "n"),
        ("str", "b"),
    }


LIBRARY = """
import asyncio, base64, gzip, importlib.machinery, io, ipaddress, multiprocessing, os, tarfile, time
import pipes
assert asyncio.get_event_loop().run_until_complete(asyncio.sleep(0, 1)) == 1
assert base64.b64decode("YQ==Yg==") == b"a"
assert gzip.compress(b"a" * 99, mtime=0) == gzip.compress(b"a" * 99, 9, mtime=0)
assert importlib.machinery.SourceFileLoader("loaded", "loaded.py").load_module().value == 1
assert ipaddress.ip_network("10.0.0.0/8")._version == 4 and ipaddress.ip_interface("::1")._max_prefixlen == 128
assert multiprocessing.get_start_method() == "fork"
multiprocessing.set_start_method("spawn", force=True)
assert pipes.quote("a b") == "'a b'"
assert time.strptime("Feb 29", "%b %d")[:3] == (1900, 2, 29)
with tarfile.open("a.tar", "w") as archive:
    member = tarfile.TarInfo("shared")
    member.mode = 0o664
    archive.addfile(member, io.BytesIO())
with tarfile.open("a.tar") as archive:
    archive.extractall()
assert os.stat("shared").st_mode & 0o777 == 0o664
"""


@pytest.mark.long
@pytest.mark.parametrize("earlier", ["", LIBRARY.split("\n")[1]], ids=["imported later", "imported earlier"])
def test_the_standard_library_is_restored(tmp_path, earlier):
    (tmp_path / "loaded.py").write_text("value = 1")
    start = f"{earlier}\nfrom pyplay.remote.module_utils.older_python import restore\nrestore()\nrestore()"
    subprocess.run([sys.executable, "-c", start + LIBRARY], cwd=tmp_path, check=True)


POOL = """
import ipaddress, multiprocessing
offset = []
def add(number):
    return number + offset[0]
def work(number):
    offset.append(ipaddress.ip_address("::1")._version * number)
    with multiprocessing.Pool(2) as pool:
        return sum(pool.map(add, range(4)))
"""
LOOKUP = """
from ansible.plugins.lookup import LookupBase
class LookupModule(LookupBase):
    def run(self, terms, variables=None):
        return [work(terms[0])]
"""
MODULE = """
from ansible.module_utils.basic import AnsibleModule
AnsibleModule({}).exit_json(total=work(1))
"""


@pytest.mark.long
def test_a_lookup_has_its_own_process_pool_on_each_host(pyplay):
    pyplay.write({
        "hosts": "a n=1\nb n=2\nc n=3\n" + LOCAL_HOSTS,
        "lookup_plugins/pool.py": POOL + LOOKUP,
        "site.yml": """
            - hosts: all
              gather_facts: false
              tasks: [{assert: {that: "lookup('pool', n) == 6 + 24 * n"}}]
        """,
    })  # fmt: skip
    done = pyplay("-i", "hosts", "site.yml")
    assert done.code == 0, done.out


@pytest.mark.long
def test_a_local_module_has_a_process_pool(pyplay):
    pyplay.write({"library/pool.py": POOL + MODULE})
    done = pyplay.play("""
        - {pool: {}, register: forked}
        - {pool: {}, register: started, environment: {PYTHONPATH: /nowhere}}
        - assert: {that: forked.total == started.total == 30}
    """)
    assert done.code == 0, done.out


@pytest.mark.long
def test_a_signal_ends_the_child_of_a_module_however_early_it_comes(pyplay):
    module = """
        import os, signal, time
        from ansible.module_utils.basic import AnsibleModule
        module, statuses = AnsibleModule({}), set()
        for _ in range(20):
            if not (pid := os.fork()):
                time.sleep(5)
                os._exit(0)
            os.kill(pid, signal.SIGTERM)
            statuses.add(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
        module.exit_json(statuses=sorted(statuses))
    """
    pyplay.write({"library/forks.py": module})
    done = pyplay.play("""
        - {forks: {}, register: forks}
        - assert: {that: "forks.statuses == [-15]"}
    """)
    assert done.code == 0, done.out


@pytest.mark.long
def test_a_filter_copies_data_that_holds_macros(pyplay):
    pyplay.write({
        "filter_plugins/copies.py": """
            import copy
            class FilterModule:
                def filters(self):
                    return {"copied": copy.deepcopy}
        """,
        "templates/macros.j2": "{% macro host() %}{{ inventory_hostname }}{% endmacro %}",
        "templates/app.j2": "{% import 'macros.j2' as macros with context %}{{ ([macros, self] | copied)[0].host() }}",
    })  # fmt: skip
    done = pyplay.play("""- assert: {that: "lookup('template', 'app.j2') == 'localhost'"}""")
    assert done.code == 0, done.out
