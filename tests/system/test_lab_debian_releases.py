"""What differs between the releases of Debian that the lab can run."""

import pytest

pytestmark = [pytest.mark.lab, pytest.mark.usefixtures("h3_is_reset_afterwards"), pytest.mark.full]
HOST = "h3"
WARNING = "does not read /etc/sysctl.conf at boot"


def apply(lab, task):
    site = lab.write("site.yml", f"- {{hosts: {HOST}, become: true, gather_facts: false, tasks: [{task}]}}")
    return lab.pyplay("apply", "-i", lab.inventory(), str(site), "--auto-approve")


@pytest.mark.parametrize(
    ("has_link", "option", "warns"),
    [(False, "", True), (True, "", False), (False, "sysctl_file: /etc/sysctl.d/90-local.conf", False)],
)
def test_sysctl_warns_of_a_file_that_is_not_read_at_boot(lab, has_link, option, warns):
    lab("reset", HOST)
    link = "/etc/sysctl.d/99-sysctl.conf"
    lab.exec(HOST, f"ln -sf ../sysctl.conf {link}" if has_link else f"rm -f {link}", check=True)
    run = apply(lab, f"sysctl: {{name: net.ipv4.tcp_fin_timeout, value: 47, {option}}}")
    assert (run.code, WARNING in run.out + run.err) == (0, warns), run.out + run.err
    # This is what a boot does.
    boot = "sysctl -qw net.ipv4.tcp_fin_timeout=60; /usr/lib/systemd/systemd-sysctl --prefix=/net/ipv4/tcp_fin_timeout"
    assert lab.exec(HOST, f"{boot}; sysctl -n net.ipv4.tcp_fin_timeout") == ("60\n" if warns else "47\n")
    drift = lab.pyplay("drift", "-i", lab.inventory())
    assert (drift.code, "the running kernel's value differs" in drift.out) == (0, warns), drift.out


def test_apt_keeps_the_explanation_of_a_conflict(lab):
    lab("reset", HOST)
    errors = lab.exec(HOST, "apt-mark -qq hold nginx-common; apt-get install -y nginx-light 2>&1 >/dev/null")
    tasks = "[{apt: {name: nginx-light}, register: done, ignore_errors: true}, {debug: {var: done.msg}}]"
    run = lab.play(f"- {{hosts: {HOST}, become: true, gather_facts: false, tasks: {tasks}}}")
    assert " ".join(errors.split()) in run.out.partition("TASK [debug]")[2], run.out
