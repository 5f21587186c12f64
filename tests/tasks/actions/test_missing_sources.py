"""Whether `failed_when` may accept a source that is missing on the controller. Observed with ansible-core 2.22."""

import pytest


@pytest.mark.parametrize(("action", "fails"), [("template", False), ("copy", True), ("unarchive", True)])
def test_only_a_missing_template_reaches_failed_when(bench, tmp_path, action, fails):
    task = f"{action}: {{src: nowhere, dest: '{tmp_path}'}}\nfailed_when: false"
    result = bench.run(task).result
    assert (result["failed"], "Could not find or access 'nowhere'" in result["msg"]) == (fails, True)
