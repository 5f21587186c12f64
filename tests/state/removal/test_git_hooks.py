"""A checkout is not removed while it has a hook that it was not cloned with."""

from __future__ import annotations

import json
import subprocess

import pytest

HOOK = "#!/bin/sh\n"
ORIGINS = """
for name in sub origin; do git init -q $name; git -C $name commit -q --allow-empty -m m; done
cd origin; git submodule -q add ../sub deep/sub; git commit -qm sub
"""
EDITS = {  # by checkout: what is done by hand, and the hook that this leaves
    "untouched": ("true", None),
    "sample": ("touch .git/hooks/other.sample", None),
    "managed": ("true", None),
    "added": ("echo true >.git/hooks/pre-push", ".git/hooks/pre-push"),
    "edited": ("echo true >>.git/hooks/pre-commit", ".git/hooks/pre-commit"),
    "linked": ("ln -s nowhere .git/hooks/pre-push", ".git/hooks/pre-push"),
    "nested": ("mkdir .git/hooks/d; echo true >.git/hooks/d/a", ".git/hooks/d/a"),
    "submodule": ("echo true >.git/modules/deep/sub/hooks/pre-push", ".git/modules/deep/sub/hooks/pre-push"),
}


@pytest.mark.long
@pytest.mark.full
def test_destroy_leaves_the_checkouts_with_hooks_of_their_own(pyplay):
    root = pyplay.root
    environ = {"GIT_CONFIG_GLOBAL": f"{root}/gitconfig", "GIT_TEMPLATE_DIR": f"{root}/template"}

    def shell(directory, line):
        subprocess.run(["sh", "-ec", line], cwd=root / directory, env=pyplay.environ | environ, check=True)

    tasks = [{"git": {"repo": f"{root}/origin", "dest": f"{root}/{name}"}} for name in EDITS]
    tasks.append({"copy": {"dest": f"{root}/managed/.git/hooks/pre-push", "content": HOOK}})
    pyplay.write({
        "gitconfig": '[user]\nname = a\nemail = a@b\n[protocol "file"]\nallow = always\n',
        "template/hooks/pre-commit": HOOK,
        "site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "environment": environ, "tasks": tasks}]),
    })  # fmt: skip
    (root / "template/hooks/pre-commit").chmod(0o755)
    shell(".", ORIGINS)
    words = "-i", "a,", "-c", "local", "site.yml"
    applied = pyplay(*words, PYPLAY_LEDGER="always")
    assert applied.code == 0, applied
    for name, (edit, _) in EDITS.items():
        shell(name, edit)

    destroyed = pyplay("destroy", *words, "--auto-approve")

    left = {name: hook for name, (_, hook) in EDITS.items() if hook}
    assert {name for name in EDITS if (root / name).exists()} == left.keys(), destroyed
    for hook in left.values():
        assert f"the working copy is not clean: {hook}" in destroyed.out + destroyed.err
