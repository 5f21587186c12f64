"""Preseed the answer to a Debian package's configuration question."""

TRAITS = {"makes": (), "touches": {"database": "packages"}, "confidential": ("value",)}
OPTIONS = {
    "options": {
        "name": {"type": "str", "blank_unset": True, "required": True, "aliases": ["pkg"], "doc": "The package."},
        "question": {"type": "str", "aliases": ["selection", "setting"], "doc": "The question's name."},
        "vtype": {
            "type": "str",
            "choices": [
                "boolean",
                "error",
                "multiselect",
                "note",
                "password",
                "seen",
                "select",
                "string",
                "text",
                "title",
            ],
            "doc": "The type of the answer.",
        },
        "value": {"type": "raw", "aliases": ["answer"], "doc": "The answer; a list for multiselect."},
        "unseen": {"type": "bool", "default": False, "doc": "Leave the question marked as not yet asked."},
    },
    "required_together": [["question", "vtype", "value"]],
    "check_mode": "full",
    "diff": True,
    "resource": {"kind": "debconf", "identity": ["name", "question"], "survey": "setting.Debconf"},
    "undo": {"restore": ["value"], "options": ["name", "pkg", "question", "selection", "setting", "vtype"]},
    "platforms": "debian",
    "returns": {
        "current": "The new answer after a change; otherwise all answers.",
        "previous": "The previous answer, or all previous answers if this question had none.",
        "msg": "Output of the debconf program.",
    },
}


def read_answers(module):
    """Return {question: answer} of the package."""
    _, out, _ = module.run_command(
        [module.find_program("debconf-show", required=True), module.args["name"]], check=True
    )
    values = {}
    for line in out.splitlines():
        question, _, value = line.partition(":")
        values[question.strip("* ").strip()] = value.strip()
    return values


def read_password(module):
    """Return the stored password, or None if there is none. debconf-show cannot be used, because it hides passwords."""
    program = module.find_program("debconf-get-selections")
    if program is None:
        program = module.find_program("debconf-communicate", required=True)
        _, out, _ = module.run_command([program, module.args["name"]], stdin="GET %s\n" % module.args["question"])
        status, _, value = out.strip().partition(" ")
        return value if status == "0" else None
    _, out, _ = module.run_command([program], check=True)
    for line in out.splitlines():
        words = line.split("\t", 3)
        if len(words) == 4 and words[0] == module.args["name"] and words[1] == module.args["question"]:
            return words[3]
    return None


def format_answer(module, is_answered):
    """Return the answer as debconf stores it. As in ansible-core, a list is sorted unless it is the first answer."""
    value, kind = module.args["value"], module.args["vtype"]
    if kind == "boolean":
        text = str(value).lower()  # the scripts of packages know only `true` and `false`
        return {"yes": "true", "on": "true", "1": "true", "no": "false", "off": "false", "0": "false"}.get(text, text)
    if kind == "multiselect" and isinstance(value, (list, tuple)):
        return ", ".join(sorted(map(str, value)) if is_answered else map(str, value))
    if isinstance(value, (list, tuple, dict)):
        module.fail("value must be a string when vtype is %s" % kind)
    return str(value)


def is_same_answer(module, wanted, stored):
    """Whether the stored answer is the wanted one. If `value` is a list, its order does not count."""
    if isinstance(module.args["value"], (list, tuple)):
        return sorted(wanted.split(", ")) == sorted((stored or "").split(", "))
    if module.args["vtype"] == "boolean":
        return wanted == (stored or "").lower()
    return wanted == stored


def run(module):
    """Set the answer if it differs. If the task names no question, only return the current answers."""
    args = module.args
    previous = read_answers(module)
    result = {"changed": False, "msg": "", "current": previous}
    question = args["question"]
    if question is None:
        return result
    wanted = format_answer(module, question in previous)
    stored = previous.get(question)
    if args["vtype"] == "password":
        module.hide(wanted)
        stored = read_password(module) if question in previous else None
    if question in previous and is_same_answer(module, wanted, stored):
        return result
    result["changed"] = True
    if not module.check_mode:
        command = [module.find_program("debconf-set-selections", required=True)] + (["-u"] if args["unseen"] else [])
        line = " ".join([args["name"], question, args["vtype"], wanted])
        rc, out, err = module.run_command(command, stdin=line + "\n")
        if rc != 0:
            module.fail("debconf rejected the answer: %s" % (err or out).strip(), stdout=out, stderr=err, rc=rc)
        result["msg"] = out.strip()
    previous = {question: previous[question]} if question in previous else dict(previous, **{question: ""})
    current = {question: wanted}
    result.update(previous=previous, current=current)
    if module.diff:
        result["diff"] = {"before": previous, "after": dict(previous, **current)}
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
