"""Packages, users and services that several tasks of a plan touch."""

import re

import pytest

pytestmark = [pytest.mark.lab, pytest.mark.usefixtures("h3_is_reset_afterwards"), pytest.mark.full]

HOST = "h3"
SITE = """
- hosts: all
  become: true
  gather_facts: false
  tasks:
    - {name: Refresh, apt: {update_cache: true}, changed_when: false}
    - {name: Ask, command: id, changed_when: false, check_mode: false, register: asked}
    - {name: Mend, command: 'false', when: asked.rc != 0}
    - {name: Install, apt: {name: demo}}
    - {name: Install again, apt: {name: demo}}
    - {name: Tidy, file: {path: /etc/demo.conf, state: absent}}
    - {name: Add, user: {name: ann, group: users, groups: audio, append: true}}
    - {name: Add again, user: {name: ann}}
    - {name: Join, user: {name: ann, groups: video, append: true}}
    - {name: Disable, service: {name: cron, enabled: false}}
    - {name: Start, service: {name: cron, state: started}}
"""


def test_each_change_is_listed_once_and_a_refresh_is_no_work(lab):
    lab("reset", HOST)
    lab.write("site.yml", SITE)
    words = "site.yml", "-i", lab.inventory(hosts=HOST)
    applied = lab.pyplay("apply", *words, "--auto-approve")
    listed = re.findall(r"(?m)  \[(.*)\]$", applied.out)
    assert [*dict.fromkeys(listed)] == ["Refresh", "Install", "Tidy", "Add", "Join", "Disable"], applied.out
    assert (applied.code, "not shown" in applied.out) == (0, False)
    assert lab.pyplay("plan", *words, "--exit-code").code == 0


def test_groups_may_name_the_primary_group(lab):
    lab("reset", HOST)
    task = "{user: {name: ann, group: www-data, groups: '{{ names }}'}}"
    lab.write("site.yml", f"- {{hosts: all, become: true, gather_facts: false, tasks: [{task}]}}")
    inventory = lab.inventory(hosts=HOST)
    for names, is_listed in (("audio", False), ("audio,www-data", True), ("audio", False)):
        words = "site.yml", "-i", inventory, "-e", f"names={names}"
        applied = lab.pyplay("apply", *words, "--auto-approve")
        assert (applied.code, lab.pyplay("plan", *words, "--exit-code").code) == (0, 0), applied.out
        assert (":ann" in lab.pyplay("adhoc", "all", "-i", inventory, "-a", "getent group www-data").out) is is_listed


OUTDATED_LISTS = """
set -e
mkdir -p /opt/own/p/DEBIAN && cd /opt/own
publish() {
    printf 'Package: own\\nVersion: %s\\nArchitecture: all\\nMaintainer: None <a@example.com>\\nDescription: own\\n' $1 >p/DEBIAN/control
    dpkg-deb -b p own.deb
    { cat p/DEBIAN/control; echo "Filename: ./own.deb"; echo "Size: $(stat -c %s own.deb)"; } >Packages
    echo "SHA256: $(sha256sum <own.deb | cut -d' ' -f1)" >>Packages && gzip -f Packages
}
echo 'deb [trusted=yes] file:/opt/own ./' >/etc/apt/sources.list.d/own.list
publish 1 && dpkg -i own.deb && touch -d yesterday Packages.gz && apt-get update && publish 2
"""


@pytest.mark.parametrize(
    "tasks",
    [
        "{name: Upgrade, apt: {name: own, state: latest, update_cache: true}}",
        "{apt: {update_cache: true}, changed_when: false}, {name: Upgrade, package: {name: own, state: latest}}",
    ],
)
def test_an_upgrade_after_a_refresh_is_named_and_strict_stops_before_it(lab, tasks):
    lab("reset", HOST)
    lab.exec(HOST, OUTDATED_LISTS, check=True)
    lab.write("site.yml", f"- {{hosts: all, become: true, gather_facts: false, tasks: [{tasks}]}}")
    words = "site.yml", "-i", lab.inventory(hosts=HOST)
    planned = lab.pyplay("plan", *words, "--exit-code")
    assert (planned.code, bool(re.search(r"package own.*\[Upgrade\]", planned.out))) == (2, True), planned.out
    for code, version in ((6, "1"), (0, "2")):  # the first apply has refreshed the lists, so the second plan is exact
        assert lab.pyplay("apply", *words, "--auto-approve", "--strict").code == code
        assert lab.exec(HOST, "dpkg-query -W own").split() == ["own", version]
