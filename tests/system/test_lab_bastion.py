"""Many hosts behind an sshd with default settings. On Debian 13, that is OpenSSH 10, which also has penalties."""

import pytest

pytestmark = [pytest.mark.lab, pytest.mark.full]
BASTION, INNER = "h1", "h2"
PLAY = "- {hosts: all, gather_facts: false, tasks: [raw: 'true']}"
ROUTES = {
    "ProxyJump": "ProxyJump bastion",
    "ProxyCommand": "ProxyCommand ssh -F {config} -W %h:%p bastion",
    "quiet ProxyCommand": "ProxyCommand ssh -q -F {config} -W %h:%p bastion",
}


@pytest.fixture
def forty_hosts(lab):
    """Return a function that runs a task on 40 names of one host, with more lines of ssh_config for them."""
    lab("reset", BASTION)  # without earlier penalties
    # The inner sshd stands for 40 servers, none of which would count the logins to the others.
    lab.exec(INNER, "echo 'MaxStartups 100' >/etc/ssh/sshd_config.d/many.conf; systemctl restart ssh", check=True)

    def run(client, lines, *, address=lab.address(INNER), key=lab.state / "id_ed25519", bastion=""):  # noqa: B008
        config = lab.directory / "config"
        common = f"User root\nIdentityFile {key}\nIdentitiesOnly yes\nUserKnownHostsFile {lab.state}/known_hosts"
        own = lines.format(config=config)
        config.write_text(
            f"Host bastion\nHostName {lab.address(BASTION)}\n{bastion}\nHost n*\nHostName {address}\n{own}\nHost *\n{common}\n"
        )
        inventory = lab.write("hosts", f"n[1:40] ansible_timeout=120 ansible_ssh_common_args='-F {config}'\n")
        done = lab.play(PLAY, "-c", client, inventory=str(inventory))
        assert (done.code, len(done.recap)) == (0, 40), done.out + done.err
        return lab.sshd_log(BASTION)

    yield run
    lab("reset", INNER)


@pytest.mark.parametrize("client", ["ssh", "openssh"])
@pytest.mark.parametrize("route", ROUTES)
def test_forty_hosts_behind_a_default_bastion(forty_hosts, client, route):
    log = forty_hosts(client, ROUTES[route])
    assert "Accepted publickey" in log
    assert "penalty" not in log


@pytest.mark.parametrize(("client", "route"), [("openssh", "ProxyJump"), ("ssh", "ProxyCommand")])
def test_logins_that_a_stricter_bastion_drops_are_retried(lab, forty_hosts, client, route):
    lab.exec(BASTION, "echo 'MaxStartups 3' >/etc/ssh/sshd_config.d/strict.conf; systemctl restart ssh", check=True)
    try:
        assert "drop connection" in forty_hosts(client, ROUTES[route])
    finally:
        lab("reset", BASTION)


def test_new_host_keys_cost_no_extra_connection(lab, forty_hosts):
    own_keys = f"StrictHostKeyChecking accept-new\nUserKnownHostsFile {lab.directory}/new-%n"
    log = forty_hosts("ssh", own_keys, address=lab.address(BASTION))
    assert (log.count("Accepted publickey"), "penalty" in log, "[preauth]" in log) == (40, False, False), log
    assert len(list(lab.directory.glob("new-*"))) == 40


@pytest.mark.parametrize("is_bastion", [False, True], ids=["forty names", "a bastion"])
def test_a_fallback_to_ssh_is_found_with_one_failed_login(lab, forty_hosts, is_bastion):
    only_for_ssh = "KexAlgorithms sntrup761x25519-sha512@openssh.com"
    lab.exec(BASTION, f"echo '{only_for_ssh}' >/etc/ssh/sshd_config.d/kex.conf; systemctl restart ssh", check=True)
    try:
        if is_bastion:
            log = forty_hosts("ssh", ROUTES["ProxyJump"])
        else:
            log = forty_hosts("ssh", "", address=lab.address(BASTION))
    finally:
        lab("reset", BASTION)
    assert log.count("Unable to negotiate") == 1, log
