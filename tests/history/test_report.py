"""The HTML report, in a real browser."""

from __future__ import annotations

import json
import shutil
import stat

import pytest
from recorded_runs import begin, record

from pyplay.cli.edge import run_command

MARKUP = "</script><img src=missing.png onerror=alert(1)><!--$title"
DIFF = {"before": "port=80\n", "after": f"port=81 {MARKUP}\n"}


@pytest.fixture(scope="module")
def browser():
    api = pytest.importorskip("playwright.sync_api", reason="needs playwright, to drive Chromium")
    if (chromium := shutil.which("chromium")) is None:
        pytest.skip("needs Chromium")
    offline = ["--disable-background-networking", "--host-resolver-rules=MAP * ~NOTFOUND"]
    with api.sync_playwright() as playwright:
        yield playwright.chromium.launch(executable_path=chromium, args=offline)


@pytest.fixture
def open_report(browser, state, tmp_path):
    """Open the last run's report. The page may load nothing else, and may cause no error or alert."""
    path, page, seen = tmp_path / "report.html", browser.new_page(), []
    page.set_default_timeout(120_000)
    page.on("request", lambda request: seen.append(request.url))
    for event in ("console", "pageerror", "dialog"):
        page.on(event, lambda what: seen.append(str(what)))

    def open_(*words, command=("runs", "report", "last")):
        assert run_command(["pyplay", *command, "-o", str(path), *words]) == 0
        page.goto(path.as_uri())
        return page

    yield open_
    page.close()
    assert seen == [path.as_uri()]


@pytest.mark.long
@pytest.mark.full
def test_a_host_that_changed_and_then_failed_counts_as_changed(state, open_report) -> None:
    tasks = {"Write": {"web1": "changed", "web2": "changed"}, "Verify": {"web1": "ok", "web2": "failed"}}
    record(state, "run", tasks)
    totals = " ".join(open_report().inner_text("#totals").split())
    assert totals == "2 hosts 0 hosts ok 2 hosts changed 1 host failed 0 hosts unreachable"


@pytest.mark.long
@pytest.mark.full
def test_click_through_a_report(state, open_report) -> None:
    changed = {"status": "changed", "path": f"/etc/{MARKUP}", "diff": DIFF}
    tasks = {
        "Configure": {"web1": changed, "web2": "ok", MARKUP: "ok"},
        f"Start {MARKUP}": {"web1": "ok", "web2": {"status": "failed", "msg": MARKUP}, MARKUP: "skipped"},
    }
    record(state, "run", tasks)
    page = open_report("--diff")
    lanes, bars = page.locator(".lane > span[title]"), page.locator(".track button")
    assert page.locator("h2").first.inner_text() == "Failures"
    assert page.locator("#failures pre").all_inner_texts() == [MARKUP]
    assert lanes.all_inner_texts() == ["web2", MARKUP, "web1"]
    totals = " ".join(page.inner_text("#totals").split())
    assert totals == "3 hosts 1 host ok 1 host changed 1 host failed 0 hosts unreachable"
    assert page.locator("#recap tbody tr").first.inner_text().split() == ["web2", "1", "0", "0", "1", "0", "0", "0"]

    assert page.locator(".diff").count() == 0
    page.click("#changes summary")
    assert f"+port=81 {MARKUP}" in page.inner_text("#changes .diff")

    page.select_option("#scale", "task")
    page.click(".track .failed")
    assert f"Start {MARKUP}" in page.inner_text("#detail h3")
    page.click("#close")
    assert not page.is_visible("#detail")

    page.fill("#host", "WEB")
    assert bars.count() == 4
    page.fill("#task", "config")
    assert (bars.count(), page.inner_text("#failures > div")) == (2, "Nothing matches the filters.")
    page.select_option("#status", "changed")
    assert (lanes.all_inner_texts(), page.inner_text("#count")) == (["web1"], "1 of 6 results")
    page.click("#clear")
    assert (bars.count(), page.locator("img").count()) == (6, 0)

    light = page.evaluate("getComputedStyle(document.body).backgroundColor")
    page.emulate_media(color_scheme="dark")
    assert page.evaluate("getComputedStyle(document.body).backgroundColor") != light


@pytest.mark.long
@pytest.mark.full
def test_a_thousand_hosts_and_a_hundred_tasks(state, open_report, tmp_path) -> None:
    results = dict.fromkeys((f"web{number}" for number in range(1000)), "ok")
    tasks = {f"Task {number}": results for number in range(99)} | {"Last": results | {"web777": "failed"}}
    record(state, "run", tasks)
    page = open_report()
    lanes = page.locator(".lane > span[title]")
    assert (page.inner_text("#count"), lanes.first.inner_text()) == ("100,000 results", "web777")
    assert page.locator("*").count() < 5000
    assert (tmp_path / "report.html").stat().st_size < 3_000_000
    page.click("#timeline .more")
    assert lanes.count() == 125
    page.fill("#host", "web999")
    assert (lanes.all_inner_texts(), page.locator(".track button").count()) == (["web999"], 100)


def test_diffs_are_in_the_file_only_on_request(state, runs, tmp_path) -> None:
    record(state, "run", {"Configure": {"web1": {"status": "changed", "diff": DIFF}}})
    assert "port=81" in runs("report", "-o", "-", "--diff").out
    runs("report", "-o", path := tmp_path / "report.html")
    assert ("port=81" in path.read_text(), stat.S_IMODE(path.stat().st_mode)) == (False, 0o600)


@pytest.mark.long
def test_a_report_says_what_is_left_to_do(state, open_report) -> None:
    recorder = begin(state, "20260101-abc")
    recorder.handler_changed(("/ops", "site.yml"), "web1", "key", MARKUP, is_pending=True)
    recorder.end("failed", 2)
    (state / "checkpoints").mkdir()
    (state / f"checkpoints/20260101-abc.{'0' * 16}.{'0' * 16}").write_text("a checkpoint")
    text = open_report().inner_text("#unfinished")
    assert [part in text for part in (MARKUP, "web1", "pyplay resume 20260101-abc")] == [True] * 3


@pytest.mark.long
@pytest.mark.full
def test_click_through_the_fleet(state, open_report, tmp_path) -> None:
    hosts = dict.fromkeys((f"web{number}" for number in range(60)), "ok")
    record(state, "first", {"Task": hosts | {MARKUP: "changed"}}, job="javascript:alert(1)")
    record(state, "second", {"Task": hosts | {MARKUP: "failed"}}, job="https://ci.example/7")
    (inventory := tmp_path / "hosts.json").write_text(
        json.dumps({"all": {"hosts": dict.fromkeys([*hosts, MARKUP, "new"])}})
    )
    page = open_report("-i", str(inventory), "--format", "html", command=["status"])
    rows = page.locator("#fleet tbody tr")
    assert (rows.count(), page.inner_text("#outcome")) == (50, "needs attention")
    assert rows.first.inner_text().startswith(MARKUP)
    assert rows.first.locator("button").evaluate_all("all => all.map(each => each.className)") == ["failed", "changed"]
    assert rows.first.locator("a").get_attribute("href") == "https://ci.example/7"
    assert page.inner_text("#fleet .legend .changed") == "changed"
    page.click(".grid .changed")
    assert (page.inner_text("#detail pre"), page.locator("#detail a, img").count()) == ("pyplay runs show first", 0)
    page.click("#close")
    page.select_option("#state", "never")
    assert rows.first.inner_text().split() == ["new", "never", "never", "never"]
    page.select_option("#state", "ok")
    page.fill("#host", "WEB5")
    assert page.inner_text("#count") == "11 of 62 rows"


@pytest.mark.long
@pytest.mark.full
def test_the_tiles_of_the_fleet_add_up_and_names_stay_whole(state, open_report) -> None:
    long_name = "web-frontend-01.eu-west-1.production.example.org"
    record(state, "first", {"Task": {long_name: "ok", "db": "ok"}})
    recorder = begin(state, "second")
    recorder.handler_changed(("/ops", "site.yml"), "db", "key", "Restart", is_pending=True)
    recorder.end("failed", 2)
    record(state, "third", {"Task": {"db": "failed"}})
    page = open_report("-i", f"{long_name},db", "--format", "html", command=["status"])
    assert page.locator("#state option").all_inner_texts() == ["any", "failed", "pending", "ok"]
    assert page.inner_text("#totals").split() == ["2", "hosts", "1", "failed", "1", "ok"]
    count_lines = (
        "cell => { const text = new Range(); text.selectNode(cell.firstChild); return text.getClientRects().length }"
    )
    page.set_viewport_size({"width": 700, "height": 600})
    assert page.locator("#fleet td", has_text=long_name).evaluate(count_lines) == 1
