"""Behind a real HAProxy, a client loses no request during an apply, a prune or an undo of three slow backends."""

import http.client
import os
import threading
import time
from contextlib import closing, contextmanager

import pytest
from waiting import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.usefixtures("h3_is_reset_afterwards"), pytest.mark.full]

HOSTS = ("h1", "h2", "h3")
BALANCER = "h3"
PACKAGES = ("haproxy",)
# It answers with the files that it found at its start. It does not start if one of them says "broken" and its name.
SERVER = """\
import glob, http.server, socket, time
text = " ".join(open(path).read() for path in sorted(glob.glob("/srv/shop/*.conf")))
assert "broken " + socket.gethostname() not in text
time.sleep(1.5)
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(text.encode())
http.server.HTTPServer(("", 8081), Handler).serve_forever()
"""
BACKEND = f"""set -e; mkdir -p /srv/shop; cat >/srv/shop/server.py <<'END'\n{SERVER}END
printf '[Unit]\\nStartLimitIntervalSec=0\\n[Service]\\nExecStart=/usr/bin/python3 /srv/shop/server.py\\n' >/run/systemd/system/shop.service
systemctl daemon-reload
"""
# Without health checks and retries, each request to a backend that is restarting is lost.
HAPROXY = """set -e; cat >/run/haproxy.cfg <<END
global
  stats socket /run/haproxy.sock level admin
listen shop
  bind :8080
  mode http
  retries 0
  timeout connect 5s
  timeout client 5s
  timeout server 5s
{servers}
END
systemd-run -q /usr/sbin/haproxy -f /run/haproxy.cfg
"""
SHOW_STATES = """python3 -c "
import socket
with socket.socket(socket.AF_UNIX) as admin:
    admin.connect('/run/haproxy.sock')
    admin.sendall(b'show servers state\\n')
    print(admin.makefile().read())"
"""
SITE = """
- hosts: all
  become: true
  gather_facts: false
  serial: 1
  vars:
    backend: &backend {host: "{{ inventory_hostname }}", backend: shop, socket: /run/haproxy.sock}
  pre_tasks:
    - {name: Drain, community.general.haproxy: {<<: *backend, state: disabled}, delegate_to: h3}
  tasks:
    - name: Configure
      copy: {dest: "/srv/shop/{{ item }}.conf", content: "{{ item }}={{ version }}"}
      loop: "{{ parts.split(',') }}"
      notify: Restart
  post_tasks:
    - {name: Await the port, wait_for: {port: 8081, timeout: 8}}
    - {name: Enable, community.general.haproxy: {<<: *backend, state: enabled}, delegate_to: h3}
  handlers:
    - {name: Restart, systemd: {name: shop, state: restarted}}
"""


def get(address, port):
    """Return the body of a successful answer, or None."""
    try:
        with closing(http.client.HTTPConnection(address, port, timeout=10)) as connection:
            connection.request("GET", "/")
            answer = connection.getresponse()
            return answer.read().decode() if answer.status == 200 else None
    except OSError, http.client.HTTPException:
        return None


@contextmanager
def client(address):
    """Send requests during the block. Yield the list of their answers."""
    answers, stop = [], threading.Event()

    def loop():
        while not stop.is_set():
            answers.append(get(address, 8080))
            time.sleep(0.02)

    thread = threading.Thread(target=loop)
    thread.start()
    try:
        yield answers
    finally:
        stop.set()
        thread.join()


@pytest.fixture
def balancer(lab):
    """Start HAProxy, install the backends, and yield the balancer's address."""
    lab.bring(BALANCER, PACKAGES)
    servers = "\n".join(f"  server {host} {lab.address(host)}:8081" for host in HOSTS)
    lab.exec(BALANCER, HAPROXY.format(servers=servers), check=True)
    for host in HOSTS:
        lab.exec(host, BACKEND, check=True)
    yield lab.address(BALANCER)
    for host in HOSTS:
        lab.exec(host, "systemctl stop shop; rm -r /srv/shop /run/systemd/system/shop.service; systemctl daemon-reload")


def test_no_request_is_lost(lab, balancer):
    lab.write("site.yml", SITE)

    def run(*words, code=0):
        collections = os.environ["PYPLAY_ORACLE_COLLECTIONS"]
        done = lab.pyplay(*words, "-i", lab.inventory(), "--auto-approve", ANSIBLE_COLLECTIONS_PATH=collections)
        assert done.code == code, done.out + done.err

    def apply(version, parts, code=0):
        run("apply", "site.yml", "--prune", "-e", f"version='{version}' parts={parts}", code=code)

    def assert_all_serve(text):
        assert [get(lab.address(host), 8081) for host in HOSTS] == [text] * 3
        states = lab.exec(BALANCER, SHOW_STATES, check=True).splitlines()
        assert [line.split()[6] for line in states if " shop " in line] == ["0"] * 3  # no backend is in maintenance

    apply(1, "a,b")
    with client(balancer) as answers:
        apply(2, "a,b")
        assert_all_serve("a=2 b=2")
        run("undo", "last", "--run-pre-post-tasks")
        assert_all_serve("a=1 b=1")
        apply(1, "a")
        assert_all_serve("a=1")
        apply("broken h2", "a", code=2)
        run("undo", "last", "--run-pre-post-tasks")
        assert_all_serve("a=1")
    assert None not in answers
    assert {"a=2 b=2", "a=1", "a=broken h2"} <= set(answers)

    # The client does notice a restart without the drain.
    with client(balancer) as answers:
        lab.exec("h1", "systemctl restart shop")
        assert wait_until(lambda: None in answers)
