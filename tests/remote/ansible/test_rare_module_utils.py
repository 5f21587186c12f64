"""The parts of `ansible.module_utils` that few modules import. ansible-core passes the same checks."""

import datetime as dt
import hashlib
import json

import pytest
from cores import NEW, needs_new
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from starts import run_command

from pyplay.base.source.text import Trusted
from pyplay.remote.ansible.module_utils import urls
from pyplay.remote.ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from pyplay.remote.ansible.module_utils.common.json import get_decoder, get_encoder

PLUGINS = "collections/ansible_collections/acme/tools/plugins"
MODULE = """
import datetime, email, gzip, http.server, io, json, os, socketserver, subprocess, sys, threading, urllib.request
from ansible.module_utils import embed, six, urls
from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.common.json import Direction, get_module_decoder, get_module_encoder
from ansible.module_utils.common.respawn import get_env_with_pythonpath
from ansible.module_utils.facts import ansible_collector, collector, default_collectors, namespace
from ansible.module_utils.facts.hardware.linux import LinuxHardware
from ansible.module_utils.facts.system.distribution import Distribution, get_uname
from ansible.module_utils.facts.virtual.linux import LinuxVirtual
from ansible.module_utils.testing import patch_module_args

DATA = embed.EmbedManager.embed("..module_utils", "data.c")
PROGRAM = embed.EmbedManager.embed("ansible_collections.acme.tools.plugins.module_utils", "program.py")
module = AnsibleModule({})

with DATA.path_context_manager as path:
    assert path.read_bytes() == "é\\0".encode()
command = [sys.executable, "-m", PROGRAM.python_module_ref]
assert subprocess.check_output(command, env=get_env_with_pythonpath()) == b"ran\\n"

class Own(collector.BaseFactCollector):
    name, required_facts = "own", {"platform"}
    def collect(self, module=None, collected_facts=None):
        return {"own": collected_facts["x_system"]}

facts = ansible_collector.get_ansible_collector(
    [Own] + default_collectors.collectors, namespace.PrefixFactNamespace("x", "x_"), ["x_own", "x_dns", "*_setup"], ["own"]
).collect(module)
assert facts == {"x_own": "Linux", "module_setup": True}, facts
assert collector.get_collector_names(set("abc"), set("a"), ["all", "!b"]) == {"a", "c"}
assert collector.get_collector_names(set("abc"), set("a"), ["!all", "!min", "b"]) == {"b"}
assert LinuxHardware(module).get_memory_facts()["memtotal_mb"] > 0
assert isinstance(LinuxVirtual(module).populate()["virtualization_tech_guest"], set)
assert Distribution(module).get_distribution_facts()["os_family"] and get_uname(module, "-s") == "Linux\\n"

direction, day = Direction.MODULE_TO_CONTROLLER, datetime.date(2020, 1, 2)
assert json.loads("[1]", cls=get_module_decoder("legacy", direction)) == [1]
assert json.dumps([day, b"x", {1}], cls=get_module_encoder("legacy", direction)) == '["2020-01-02", "x", [1]]'
with patch_module_args({"n": "1"}):
    assert AnsibleModule({"n": {"type": "int"}}).params == {"n": 1}

six.add_move(six.MovedAttribute("root", "math", "math", "sqrt"))
assert six.moves.root(4) == 2

form = urls.create_multipart({"a": "1"})
form.add(b"b", filename=b"b.bin", content=b"\\xff")
message = email.message_from_bytes(b"Content-Type: %s\\r\\n\\r\\n" % form.content_type.encode() + form.as_fp().read())
assert [part.get_payload(decode=True) for part in message.get_payload()] == [b"1", b"\\xff"]

class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.wfile.write(b"HTTP/1.0 200 OK\\r\\n\\r\\n" + gzip.compress(b"hello"))

os.chdir(module.tmpdir)  # the path of a socket must be short
server = socketserver.UnixStreamServer("socket", Handler)
threading.Thread(target=server.handle_request, daemon=True).start()
opener = urllib.request.build_opener(urls.UnixHTTPHandler(server.server_address), urls.HTTPRedirectHandler("none"))
assert urls.GzipDecodedReader(opener.open("http://localhost/")).read() == b"hello"
module.exit_json()
"""


@pytest.mark.long
@pytest.mark.parametrize(
    "tool", ["pyplay", pytest.param("ansible-core", marks=[pytest.mark.parity, pytest.mark.full, needs_new])]
)
def test_a_module_uses_them(pyplay, tool):
    pyplay.write({
        f"{PLUGINS}/modules/rare.py": MODULE,
        f"{PLUGINS}/module_utils/data.c": "é\0",
        f"{PLUGINS}/module_utils/program.py": "print('ran')",
        "site.yml": "- {hosts: localhost, gather_facts: false, tasks: [{acme.tools.rare: {}}]}",
    })  # fmt: skip
    if tool == "pyplay":
        done = pyplay("site.yml")
        assert done.code == 0, done.out
    else:
        theirs = run_command([f"{NEW}/ansible-playbook", "site.yml"], cwd=pyplay.root, env=pyplay.environ)
        assert theirs.returncode == 0, theirs.stdout


@pytest.mark.parametrize("algorithm", [hashes.SHA256(), hashes.SHA384(), hashes.SHA512()], ids=lambda each: each.name)
def test_a_certificate_is_read_and_bound_with_the_hash_of_its_signature(tmp_path, algorithm):
    key, name = ec.generate_private_key(ec.SECP256R1()), x509.Name.from_rfc4514_string("CN=a")
    day = dt.datetime(2020, 1, 1, tzinfo=dt.UTC)
    certificate = x509.CertificateBuilder(name, name, key.public_key(), 1, day, day).sign(key, algorithm)
    (tmp_path / "a.pem").write_bytes(certificate.public_bytes(serialization.Encoding.PEM))
    der, _ = urls.get_ca_certs(str(tmp_path / "a.pem"))
    assert der == certificate.public_bytes(serialization.Encoding.DER)
    assert urls.get_channel_binding_cert_hash(der) == hashlib.new(algorithm.name, der).digest()


def test_the_modern_json_profile_keeps_the_types_of_times():
    values = [dt.date(2020, 1, 2), dt.time(1, 2), dt.datetime(2020, 1, 2, tzinfo=dt.UTC)]
    text = json.dumps(values, cls=get_encoder("module_modern_m2c"))
    assert json.loads(text, cls=get_decoder("module_modern_m2c")) == values


def test_validation_names_the_plain_type_of_a_marked_text():
    result = ArgumentSpecValidator({"n": {"type": "int"}}).validate({"n": Trusted("x")})
    assert "is of type str and" in result.error_messages[0]
