"""Format a result's values for its output line."""

from pyplay.base.source.shapes import ResultView
from pyplay.report.dump import dump
from pyplay.report.failures import without_contradiction
from pyplay.report.shown import clean, is_verbose
lazy from pyplay.report.display_options import ResultFormat
lazy from pyplay.report.yaml_dump import dump_yaml


def result_text(
    result: ResultView, action: str, form: ResultFormat, *, verbosity: int, pretty: bool | None = None
) -> str:
    """Format `result` in the format `form`. The caller must escape the text, which may come from a host.

    Whether JSON is indented depends on `form.pretty`, or on the argument `pretty` if `form.pretty` is None. If both are
    None, only results such as those of `debug` are indented. At -vvv, JSON is indented unless `form.pretty` is False.
    """
    shown = clean(without_contradiction(result), verbosity=verbosity, action=action)
    if form.sections:
        return with_sections(shown, form.indent)
    if form.yaml:
        return dump_yaml(shown, form)
    if form.pretty is not None:
        pretty = form.pretty
    elif pretty is None:
        pretty = is_verbose(result)
    is_multiline = pretty or (verbosity > 2 and form.pretty is None)
    return dump(shown, indent=form.indent if is_multiline else None)


_SECTION_KEYS = ("stdout", "stderr", "msg", "module_stdout", "module_stderr", "exception")


def with_sections(shown: ResultView, indent: int) -> str:
    """Format `shown`, a result, as JSON. `stdout`, `msg` and similar keys go into titled sections below the JSON."""
    hidden = {*_SECTION_KEYS, "stdout_lines", "stderr_lines"}
    rest = {key: value for key, value in shown.items() if key not in hidden}
    texts = ((name, str(shown[name])) for name in _SECTION_KEYS if shown.get(name))
    sections = (f"\n\n{name.upper()}:\n\n{text.removesuffix(chr(10))}\n" for name, text in texts)
    return f"{dump(rest, indent=indent)}{''.join(sections)}".rstrip("\n")
