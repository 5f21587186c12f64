"""A playbook that renders and parses the examples in the documentation of a resource module of `cisco.ios`."""

import ast
import json
import re
from pathlib import Path

import yaml


def _text(tree, name):
    return next(node.value.value for node in tree.body if isinstance(node, ast.Assign) and node.targets[0].id == name)


def _calls(module, examples):
    """Yield arguments: each `config` is rendered, and each listing of a device in the comments is parsed."""
    commented = re.findall(r"(?m)^# - name:.*\n(?:#(?:  .*)?\n)+", examples)
    for task in yaml.safe_load(examples) or [yaml.safe_load(re.sub(r"(?m)^#", "", text))[0] for text in commented]:
        args = task.get(f"cisco.ios.{module}") or task.get(module) or {}
        if args.get("config"):
            yield {"config": args["config"], "state": "rendered"}
    for block in re.findall(r"(?m)(?:^#.*\n)+", examples):
        text = re.sub(r"(?m)^# ?", "", block)
        if listing := re.search(r"(?ms)(?:# ?sh(?:ow)? [^\n]*|parsed\.cfg[^\n]*)\n(.*\w.*)", text):
            yield {"running_config": listing[1], "state": "parsed"}


def resource_modules(collections: Path) -> list[Path]:
    """Return the files of the modules that have the state `rendered`."""
    files = sorted((collections / "cisco/ios/plugins/modules").glob("ios_*.py"))
    return [file for file in files if re.search(r"(?m)^ +- rendered$|choices: \[.*\brendered\b", file.read_text())]


def write_playbook(file: Path, directory: Path) -> Path:
    """Write the playbook for the host `switch`. It puts the results of the module in `file` into the file `out`."""
    unique = {
        json.dumps(call, default=str) for call in _calls(file.stem, _text(ast.parse(file.read_text()), "EXAMPLES"))
    }
    args = {name: f"{{{{ item.{name} | default(omit) }}}}" for name in ("config", "running_config", "state")}
    kept = "{{ got.results | map('dict2items') | map('selectattr', 'key', 'in', ['rendered', 'parsed', 'failed'])"
    tasks = [
        {f"cisco.ios.{file.stem}": args, "loop": "{{ calls }}", "register": "got", "ignore_errors": True},
        {
            "copy": {"content": kept + " | map('items2dict') | to_json }}", "dest": "{{ out }}"},
            "delegate_to": "localhost",
        },
    ]
    calls = [json.loads(call) for call in sorted(unique)]
    play = {"hosts": "switch", "gather_facts": False, "vars": {"calls": calls}, "tasks": tasks}
    (playbook := directory / "examples.yml").write_text(yaml.safe_dump([play]))
    return playbook
