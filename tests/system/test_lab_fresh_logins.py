"""After an apply, pyplay logs in afresh. If that fails, it takes the apply back over the connection that is open."""

import json

import pytest
from clusters import cluster_with
from cores import NEW, needs_new
from emulated_terminal import EmulatedTerminal

pytestmark = [pytest.mark.lab, pytest.mark.long]
HOST = "h3"
APPLY, UNDOING = ("apply", "site.yml", "--auto-approve"), ("--on-lockout", "undo")
INTENDED = ("--on-lockout", "warn")
LOCKED_OUT, MENDED = f"locked you out of {HOST}: ", f"The original login works again on {HOST}."
OTHER_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
HANDLERS = [
    {"name": "Restart sshd", "service": {"name": "ssh", "state": "restarted"}},
    {"name": "Load rules", "command": "nft -f /etc/nftables.conf"},
]
RULES = "flush ruleset\ntable inet f { chain in { type filter hook input priority 0; ct state new %s; }; }\n"
SETTINGS = "/etc/ssh/sshd_config.d/10-test.conf"


def sshd(text):
    return {"name": "Settings", "copy": {"dest": SETTINGS, "content": text + "\n"}, "notify": "Restart sshd"}


def firewall(verdict):
    return {"copy": {"dest": "/etc/nftables.conf", "content": RULES % verdict}, "notify": "Load rules"}


DENY = sshd("DenyUsers deploy")
NO_SUDO = {"name": "Rule", "copy": {"dest": "/etc/sudoers.d/zz", "content": "deploy ALL=(ALL) !ALL\n"}}
ACCIDENTS = {
    "setting": ([DENY], "listed in DenyUsers"),
    "invalid setting": ([sshd("NoSuchOption yes")], "Connection refused"),
    "port": ([sshd("Port 2222")], "Connection refused"),
    "key": ([{"authorized_key": {"user": "deploy", "key": OTHER_KEY, "exclusive": True}}], "was refused"),
    "account": ([{"user": {"name": "deploy", "expires": 86400}}], "expired"),
    "shell": ([{"user": {"name": "deploy", "shell": "/usr/sbin/nologin"}}], "not available"),
    "sudo": ([NO_SUDO], "sudo to root"),
    "sudo, and a later task": ([NO_SUDO, {"file": {"path": "/etc/later", "state": "touch"}}], "sudo to root"),
    "PAM": (
        [{"lineinfile": {"path": "/etc/pam.d/sshd", "line": "account requisite pam_deny.so", "insertbefore": "BOF"}}],
        "PAM",
    ),
    "firewall": ([firewall("reject with tcp reset")], "Connection refused"),
    "followed to a closed port": (
        [sshd("Port 2222"), {"meta": "flush_handlers"}, {"set_fact": {"ansible_port": 2223}}],
        "port 2223",
    ),
}


class Site:
    def __init__(self, lab):
        self.lab, self.inventory = lab, lab.inventory(hosts=HOST)

    def write(self, *plays):
        play = {"hosts": "all", "become": True, "gather_facts": False, "handlers": HANDLERS}
        self.lab.write(
            "site.yml", json.dumps([play | (each if "tasks" in each else {"tasks": each}) for each in plays])
        )

    def run(self, *words, code=0):
        done = self.lab.pyplay(*words, "-i", self.inventory)
        assert done.code == code, done.out + done.err
        return " ".join((done.out + done.err).split())

    def gets_in(self):
        return self.lab.pyplay("adhoc", HOST, "-b", "-m", "ping", "-i", self.inventory).code == 0

    def status(self):
        return json.loads(self.lab.pyplay("status", "site.yml", "--json", "-i", self.inventory).out)["rows"]

    def logins(self):
        return self.lab.sshd_log(HOST).count("Accepted")


@pytest.fixture
def site(lab, h3_is_reset_afterwards):
    lab("reset", HOST)
    return Site(lab)


@pytest.mark.full
@pytest.mark.parametrize("connection", ["ssh", "openssh"])
@pytest.mark.parametrize("accident", ACCIDENTS)
def test_an_undo_brings_the_login_back(lab, site, accident, connection):
    tasks, reason = ACCIDENTS[accident]
    if accident == "firewall":
        lab.bring(HOST, ["nftables"])
        lab.exec(HOST, "echo flush ruleset >/etc/nftables.conf")
    site.write([{"copy": {"dest": "/etc/harmless", "content": "x"}}, *tasks])
    said = site.run(*APPLY, *UNDOING, "-c", connection, code=2)
    assert LOCKED_OUT in said
    assert reason in said
    assert MENDED in said
    assert site.gets_in()
    assert lab.exec(HOST, f"ls /etc/harmless {SETTINGS}") == ""
    assert [(row["state"], row["pending_handlers"]) for row in site.status()] == [("reverted", [])]


def test_a_lockout_fails_the_apply_and_stands_in_the_status_until_a_run_gets_in(lab, site):
    site.write([DENY])
    said = site.run(*APPLY, code=2)
    assert LOCKED_OUT in said
    assert "the last change was 'Restart sshd'" in said
    assert f"locked out after run {site.status()[0]['locked_out']['id']}: Permission denied" in site.run("status")
    assert site.status()[0]["state"] == "unreachable"
    lab.exec(HOST, f"rm {SETTINGS}; systemctl restart ssh")
    site.write([{"ping": {}}])
    site.run("site.yml")
    assert [(row["state"], row["locked_out"]) for row in site.status()] == [("ok", None)]


@pytest.mark.full
@pytest.mark.parametrize("connection", ["ssh", "openssh"])
def test_only_a_changed_host_gets_one_more_login(site, connection):
    def logins(content, *words):
        site.write([{"copy": {"dest": "/etc/harmless", "content": content}}])
        before = site.logins()
        site.run(*words, "-c", connection)
        return site.logins() - before

    unguarded = logins("a", *APPLY, "--on-lockout", "ignore")
    assert (logins("b", *APPLY), logins("b", *APPLY), logins("c", "site.yml")) == (unguarded + 1, unguarded, 1)


@pytest.mark.full
def test_no_further_batch_starts(lab, site):
    address = lab.address(HOST)
    site.inventory = lab.inventory(hosts=HOST, extra=f"[ungrouped]\nsecond ansible_host={address} ansible_user=root")
    site.write({"serial": 1, "order": "sorted", "tasks": [DENY]})
    said = site.run(*APPLY, *UNDOING, code=2)
    assert MENDED in said
    assert "Not applied on second: Settings" in said


ON_THE_HOST = {"when": "ansible_connection != 'local'"}
MARK = {
    "name": "Mark",
    "shell": "touch {{ playbook_dir }}/marked",
    "become": False,
    "when": "inventory_hostname == 'second'",
}
HARMLESS_FILE = {"copy": {"dest": "/etc/harmless", "content": "{{ ansible_play_name }}"}} | ON_THE_HOST
LOCK_OUT = DENY | ON_THE_HOST
ROLLING = {"serial": 1, "order": "sorted"}
ROLLOUTS = {  # the plays, the options, whether the rollout stops, and whether the second host is changed
    "default": ([ROLLING | {"tasks": [LOCK_OUT, MARK]}], (), True, False),
    "ask without a terminal": ([ROLLING | {"tasks": [LOCK_OUT, MARK]}], ("--on-lockout", "ask"), True, False),
    "warn": ([ROLLING | {"tasks": [LOCK_OUT, MARK]}], ("--on-lockout", "warn"), False, True),
    "last batch": ([ROLLING | {"order": "reverse_sorted", "tasks": [LOCK_OUT, MARK]}], (), True, True),
    "no serial": ([[LOCK_OUT], [MARK]], (), False, True),
    "after another change": ([[HARMLESS_FILE], ROLLING | {"tasks": [LOCK_OUT, MARK]}], (), True, False),
    "due to an earlier play": (
        [[LOCK_OUT], ROLLING | {"name": "Roll", "tasks": [HARMLESS_FILE, MARK]}],
        (),
        False,
        True,
    ),
    "due to a later play": (
        [ROLLING | {"order": "reverse_sorted", "tasks": [HARMLESS_FILE, MARK]}, [LOCK_OUT]],
        (),
        False,
        True,
    ),
}


@pytest.mark.full
@pytest.mark.parametrize("rollout", ROLLOUTS)
def test_only_the_lockout_of_a_rolling_play_stops_the_apply(lab, site, rollout):
    plays, options, stops, is_marked = ROLLOUTS[rollout]
    site.inventory = lab.inventory(hosts=HOST, extra="[ungrouped]\nsecond ansible_connection=local")
    site.write(*plays)
    said = site.run(*APPLY, *options, code=0 if "warn" in options else 2)
    assert LOCKED_OUT in said
    assert ("No further batch starts" in said, (lab.directory / "marked").exists()) == (stops, is_marked)


CLOSE_ROOT = [
    {"user": {"name": "new", "groups": "sudo"}},
    {"authorized_key": {"user": "new", "key": "{{ lookup('file', ansible_ssh_private_key_file ~ '.pub') }}"}},
    {"copy": {"dest": "/etc/sudoers.d/new", "content": "new ALL=(ALL) NOPASSWD: ALL\n"}},
    sshd("PermitRootLogin no"),
]
AS_ROOT, AS_NEW = {"vars": {"ansible_user": "root"}}, {"vars": {"ansible_user": "new"}}
MOVE = [{"meta": "flush_handlers"}, {"set_fact": {"ansible_user": "new"}}]
HARMLESS = {
    "a fact names the new user": [AS_ROOT | {"tasks": [*CLOSE_ROOT, *MOVE]}],
    "a fact names the new port": [[sshd("Port 2222"), MOVE[0], {"set_fact": {"ansible_port": 2222}}]],
    "one task has a login of its own": [
        [{"copy": {"dest": "/etc/harmless", "content": "x"}}, {"ping": {}, "become": False, "vars": {"ansible_user": "plain"}}]
    ],
    "one task had a Python of its own": [
        [
            {"command": "ln -s /usr/bin/python3 /opt/python"},
            {"file": {"path": "/opt/python", "state": "absent"}, "vars": {"ansible_python_interpreter": "/opt/python"}},
        ]
    ],
    "a user that was become is removed": [
        [{"ping": {}, "become_user": "plain"}, {"user": {"name": "plain", "state": "absent", "force": True}}]
    ],
    "sshd needs some seconds": [[{"shell": "systemctl stop ssh; systemd-run --on-active=3 --timer-property=AccuracySec=1 systemctl start ssh"}]],
    "a shutdown is due": [[{"command": "shutdown -h +2"}]],
    "the host is shut down": [[{"community.general.shutdown": {}}]],
    "the host has new keys": [[{"shell": "rm /etc/ssh/ssh_host_*; ssh-keygen -A", "notify": "Restart sshd"}]],
}  # fmt: skip


@pytest.mark.full
@pytest.mark.parametrize("change", HARMLESS)
def test_no_false_alarm(lab, site, change):
    lab.exec(HOST, "cp -r ~deploy/.ssh /root/")
    site.write(*HARMLESS[change])
    assert "locked" not in site.run(*APPLY, *UNDOING)


@pytest.mark.full
@pytest.mark.parametrize("serial", [0, 1])
def test_a_later_play_may_move_on_to_another_user(lab, site, serial):
    site.inventory = lab.inventory(hosts=HOST, extra="[ungrouped]\nsecond ansible_connection=local")
    lab.exec(HOST, "useradd -m new; cp -r ~deploy/.ssh ~new; chown -R new ~new")
    first = {
        "serial": serial,
        "order": "sorted",
        "tasks": [sshd("DenyUsers deploy") | {"when": "ansible_connection != 'local'"}],
    }
    site.write(first, AS_NEW | {"hosts": HOST, "become": False, "tasks": [{"ping": {}}]})
    assert "locked" not in site.run(*APPLY, *UNDOING)


@pytest.mark.full
def test_a_bootstrap_whose_new_user_has_no_sudo_is_taken_back_as_root(lab, site):
    site.inventory = lab.inventory("root", hosts=HOST)
    site.write([*CLOSE_ROOT[:2], CLOSE_ROOT[3], *MOVE, {"name": "Later", "file": {"path": "/new", "state": "touch"}}])
    said = site.run(*APPLY, *UNDOING, code=2)
    assert "Missing sudo password" in said.partition(LOCKED_OUT)[2]
    assert "the last change was 'Restart sshd'" in said
    assert "command continued" not in said
    assert lab.exec(HOST, "getent passwd new") == "", said
    assert MENDED in said
    assert site.gets_in()


@pytest.mark.full
@pytest.mark.parametrize("later", [[], [{"user": {"name": "other"}}]])
def test_a_wrong_password_is_sent_once(lab, site, later):
    site.inventory = lab.inventory("ops", hosts=HOST, extra="ansible_become_password=ops-pass")
    site.write([{"shell": "echo ops:other | chpasswd; touch /etc/sudoers"}, *later])
    assert "Incorrect sudo password" in site.run(*APPLY, code=2).partition(LOCKED_OUT)[2]
    assert lab.exec(HOST, "journalctl --sync; journalctl -t sudo | grep -c 'authentication failure'") == "1\n"


@pytest.mark.full
@pytest.mark.parametrize("setting", ["DenyUsers deploy", "NoSuchOption yes"])
def test_a_restart_that_is_a_task_is_repeated(lab, site, setting):
    write = {"copy": sshd(setting)["copy"], "register": "conf"}
    lab.write("restart.yml", json.dumps([{"shell": "echo x >>/etc/count"}, HANDLERS[0] | {"when": "conf is changed"}]))
    site.write([write, {"include_tasks": "restart.yml"}])
    said = site.run(*APPLY, *UNDOING, code=2)
    assert f"Repeated the task 'Restart sshd' on {HOST}." in said
    assert MENDED in said
    assert lab.exec(HOST, "cat /etc/count").split() == ["x"]


@pytest.mark.full
def test_drift_reads_as_the_new_user_what_a_bootstrap_has_made_as_root(lab, site):
    site.write(AS_ROOT | {"tasks": CLOSE_ROOT, "become": False})
    site.run(*APPLY, *INTENDED)
    site.inventory = lab.inventory("new", hosts=HOST)
    assert "No drift" in site.run("drift")
    lab.exec(HOST, "echo >>/etc/sudoers.d/new")
    assert "/etc/sudoers.d/new" in site.run("drift", code=2)


@pytest.mark.full
def test_an_undo_says_that_the_host_of_a_secret_resource_is_unreachable(lab, site):
    site.write([{"lineinfile": {"path": "/etc/motd", "line": "canary"}, "no_log": True}])
    site.run(*APPLY)
    lab.exec(HOST, "systemctl stop ssh")
    said = site.run(*UNDO, code=2)
    assert "the host is unreachable" in said
    assert "canary" not in said


@pytest.mark.full
@pytest.mark.parametrize("command", [False, True])
def test_the_warning_offers_an_undo_only_if_the_plan_knows_one(site, command):
    expire = {"name": "Expire", "command": "chage -E 1 deploy"}
    site.write([{"copy": {"dest": "/etc/motd", "content": "x"}}, expire if command else DENY])
    said = site.run(*APPLY, code=2)
    assert LOCKED_OUT in said
    assert ("--on-lockout undo" in said, "cannot fully roll back 'Expire'" in said) == (not command, command)


@pytest.mark.full
def test_what_an_undo_cannot_mend_is_said(site):
    site.write([{"name": "Expire", "command": "chage -E 1 deploy"}])
    said = site.run(*APPLY, *UNDOING, code=2)
    assert "the last change was 'Expire'" in said.partition(f"still locked out of {HOST}")[2]
    assert site.status()[0]["locked_out"]


@pytest.mark.full
@pytest.mark.parametrize("setting", ["DenyUsers deploy", "Port 2222"])
def test_a_closed_connection_is_said(site, setting):
    site.write([sshd(setting), {"meta": "flush_handlers"}, {"meta": "reset_connection"}])
    said = site.run(*APPLY, *UNDOING, code=2)
    assert f"locked you out of {HOST}, and the existing connection was lost" in said
    assert "the last change was 'Restart sshd'" in said


@pytest.mark.full
@pytest.mark.parametrize("command", [(*APPLY, "--prune"), ("destroy", "site.yml", "--auto-approve")])
def test_a_removal_that_ends_the_login_is_taken_back(lab, site, command):
    lab.exec(HOST, "echo AllowUsers root deploy >/etc/ssh/sshd_config.d/99.conf; useradd -m new")
    site.write([*CLOSE_ROOT[1:3], sshd("AllowUsers new")])
    site.run(*APPLY)
    site.inventory = lab.inventory("new", hosts=HOST)
    site.write(CLOSE_ROOT[1:3])
    assert MENDED in site.run(*command, *UNDOING, code=2)
    assert site.gets_in()


@pytest.mark.full
def test_a_destroy_does_not_offer_to_stop_sshd_and_warns_if_it_is_told_to(site):
    site.write([{"service": {"name": "ssh", "state": "started"}}])
    site.run(*APPLY)
    assert "to remove: " not in site.run("destroy", "site.yml", "--check")
    said = site.run("destroy", "site.yml", "--check", "--force", "--only", f"{HOST}:service:ssh.service")
    assert "may be required to log in or use sudo" in said


@pytest.mark.full
def test_an_undo_that_ends_the_login_says_so(lab, site):
    lab.exec(HOST, "useradd -m new")
    site.write(CLOSE_ROOT[1:3])
    site.run(*APPLY, *INTENDED)
    site.inventory = lab.inventory("new", hosts=HOST)
    said = site.run("undo", "last", "--auto-approve", *UNDOING, code=2)
    assert f"the undo {LOCKED_OUT}" in said
    assert "cannot be rolled back" in said


REVOKING = [{"copy": {"dest": "/etc/ssh/revoked", "content": ""}}, sshd("RevokedKeys /etc/ssh/revoked")]
UNDO = ("undo", "last", "--auto-approve")
DESTROY = ("destroy", "site.yml", "--auto-approve")


@pytest.mark.full
@pytest.mark.parametrize("connection", ["ssh", "openssh"])
@pytest.mark.parametrize(
    "command",
    [
        UNDO,
        (*UNDO, "--run-handlers"),
        (*APPLY, "--prune"),
        DESTROY,
        (*DESTROY, *(f"--only={HOST}:path:{task['copy']['dest']}" for task in REVOKING)),
    ],
    ids=" ".join,
)
def test_the_handlers_of_removals_run_although_sshd_refuses_logins_until_then(site, command, connection):
    site.write(REVOKING)
    site.run(*APPLY, "-c", connection)
    site.write([])
    said = site.run(*command, "-c", connection)
    assert f"Ran the handler Restart sshd on {HOST}" in said
    assert LOCKED_OUT not in said
    assert site.gets_in()
    assert [row["pending_handlers"] for row in site.status()] == [[]]


@pytest.mark.full
@pytest.mark.parametrize("playbook", [None, "- broken: ["])
def test_a_destroy_runs_no_handler_while_the_login_works(lab, site, playbook):
    site.write([sshd("MaxAuthTries 5")])
    site.run(*APPLY)
    if playbook:
        lab.write("site.yml", playbook)
    assert "Ran the handler" not in site.run(*DESTROY)
    assert [row["states"] for row in site.status()] == [["reverted"]]


@pytest.mark.full
@pytest.mark.parametrize("playbook", [None, "- broken: ["])
def test_an_undo_leaves_handlers_pending_while_the_login_works(lab, site, playbook):
    site.write([sshd("MaxAuthTries 5")])
    site.run(*APPLY)
    if playbook:
        lab.write("site.yml", playbook)
    said = site.run(*UNDO)
    assert f"Handlers are still pending on {HOST}" in said
    assert "Ran the handler" not in said


@pytest.mark.full
@pytest.mark.parametrize("options", [(), ("--run-handlers",)])
def test_the_undo_of_a_bootstrap_opens_the_login_of_root_again(lab, site, options):
    lab.exec(HOST, "useradd -m new")
    site.write(CLOSE_ROOT[1:])
    site.run(*APPLY, *INTENDED)
    site.inventory = lab.inventory("new", hosts=HOST)
    assert f"the undo {LOCKED_OUT}" in site.run(*UNDO, *options, code=2)
    site.inventory = lab.inventory("root", hosts=HOST)
    assert site.gets_in()


@pytest.mark.full
def test_on_a_terminal_the_user_decides(lab, site):
    site.write([DENY])
    words = lab.command_line("apply", "site.yml", "-i", site.inventory)
    with EmulatedTerminal(words, lab.directory, lab.environment(), columns=200) as terminal:
        terminal.wait_for("Type 'yes'")
        terminal.type("yes\n")
        terminal.wait_for(r"\[u\]ndo the apply, \[t\]est the login again, or \[g\]o ahead and stay locked out\?")
        terminal.type("t\n")
        terminal.wait_for(r"(?s)\[g\]o ahead and stay locked out\?.*\[g\]o ahead and stay locked out\?")
        terminal.type("undo\n")
        terminal.wait_for(MENDED)
        assert terminal.finish()[0] == 2
    assert site.gets_in()


@pytest.mark.full
@pytest.mark.parametrize("connection", ["ssh", "openssh"])
def test_it_works_through_a_jump_host(lab, site, connection):
    key = f"IdentityFile {lab.state}/id_ed25519\n UserKnownHostsFile {lab.state}/known_hosts\n User deploy"
    config = lab.write(
        "config", f"Host bastion\n HostName {lab.address('h2')}\n ProxyJump none\nHost *\n ProxyJump bastion\n {key}\n"
    )
    site.inventory = lab.inventory(hosts=HOST, extra=f"ansible_ssh_args=-F {config}")
    site.write([DENY])
    said = site.run(*APPLY, *UNDOING, "-c", connection, code=2)
    assert f"from {lab.address('h2')} not allowed" in said
    assert MENDED in said


@pytest.mark.full
def test_it_works_on_a_cluster(lab, site):
    site.write([DENY])
    with cluster_with(lab.directory, w1="default") as cluster:
        assert MENDED in site.run(*APPLY, *UNDOING, "--executor", cluster.url, code=2)
    assert site.gets_in()


@pytest.mark.full
def test_a_delegate_is_mended_and_the_host_keeps_its_changes(lab, site):
    site.write({"hosts": "localhost", "become": False, "tasks": [
        {"copy": {"dest": "{{ playbook_dir }}/kept", "content": "x"}}, NO_SUDO | {"become": True, "delegate_to": HOST},
    ]})  # fmt: skip
    assert MENDED in site.run(*APPLY, *UNDOING, code=2)
    assert site.gets_in()
    assert (lab.directory / "kept").exists()


@pytest.mark.full
def test_a_saved_plan_that_ends_in_an_error_is_taken_back(site):
    late = {"include_tasks": "{{ lookup('pipe', 'echo late.yml') }}", "when": "now.rc == 0"}
    site.lab.write("late.yml", "[{command: 'true', notify: Nobody}]")
    site.write([DENY, {"meta": "flush_handlers"}, {"command": "true", "register": "now"}, late])
    site.run("plan", "site.yml", "-o", "site.plan")
    done = site.lab.pyplay("apply", "site.plan", PYPLAY_ON_LOCKOUT="undo")
    assert done.code == 1, done.out + done.err
    assert MENDED in done.out
    assert site.gets_in()


@pytest.mark.full
def test_a_host_that_is_cut_off_is_named_with_its_last_change(lab, site):
    site.write(
        [{"name": "Unplug", "shell": "systemctl stop ssh; systemd-run sh -c 'sleep 2; ip address flush scope global'"}]
    )
    said = site.run(*APPLY, *UNDOING)
    assert f"{HOST} no longer responds, and the existing connection was lost" in said
    assert "the last change was 'Unplug'" in said


@pytest.mark.full
def test_a_protected_resource_does_not_stop_the_undo(lab, site):
    site.write([{"copy": {"dest": "/etc/precious", "content": "x"}, "lifecycle": {"prevent_destroy": True}}, DENY])
    said = site.run(*APPLY, *UNDOING, code=2)
    assert MENDED in said
    assert f"Not undone on {HOST}: path /etc/precious." in said
    assert lab.exec(HOST, "cat /etc/precious") == "x"


@pytest.mark.full
def test_a_last_play_on_the_controller_hides_no_lockout(lab, site):
    report = {"copy": {"dest": "{{ playbook_dir }}/report", "content": "x"}}
    site.write([DENY], {"become": False, "vars": {"ansible_connection": "local"}, "tasks": [report]})
    assert MENDED in site.run(*APPLY, *UNDOING, code=2)
    assert site.gets_in()


@pytest.mark.full
@needs_new
def test_a_host_that_is_handed_over_is_named_once(lab, site):
    site.inventory = lab.inventory(hosts=HOST, extra=f"pyplay_ansible={NEW}/ansible-playbook")
    site.write([{"command": "true"}], [{"command": "true"}])
    assert site.run(*APPLY).count(f"Not tested with a new login: {HOST} ") == 1


@pytest.mark.full
def test_the_end_of_input_starts_no_further_batch(lab, site):
    site.inventory = lab.inventory(hosts=HOST, extra="[ungrouped]\nsecond ansible_connection=local")
    site.write({"serial": 1, "order": "sorted", "tasks": [DENY | {"when": "ansible_connection != 'local'"}]})
    words = lab.command_line(*APPLY, "--on-lockout", "ask", "-i", site.inventory)
    with EmulatedTerminal(words, lab.directory, lab.environment(), columns=200) as terminal:
        terminal.wait_for(r"\[g\]o ahead and stay locked out\?")
        terminal.type("\x04")
        code, screen = terminal.finish()
    assert code == 2, screen
    assert "skipping: [second]" not in screen
