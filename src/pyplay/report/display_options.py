"""The display settings of the `default` reporter and the other text reporters."""

from __future__ import annotations

from dataclasses import field

from pyplay.base.dataclass import dataclass


@dataclass(frozen=True, slots=True, kw_only=True)
class ResultFormat:
    """How the values of a result are formatted.

    Attributes:
        yaml: Whether to write YAML instead of JSON.
        pretty: Whether JSON is indented over several lines. If it is None, only results such as those of `debug` are
            indented. For YAML, False turns off the simplifications that make output easier to read.
        yaml_width: The column at which YAML lines are wrapped.
    """

    yaml: bool = False
    pretty: bool | None = None
    indent: int = 4
    yaml_width: int = 80
    sections: bool = False  # print stdout, stderr and msg as plain text below the other values


@dataclass(frozen=True, slots=True, kw_only=True)
class OutputOptions:
    """The display options. Source: the options of Ansible's callback `default`."""

    format: ResultFormat = field(default_factory=ResultFormat)
    skipped: bool = True  # show hosts that were skipped
    ok: bool = True  # show hosts on which nothing changed
    included: bool = True  # show the hosts for which a file was included
    brief: bool = False  # show `debug` even without `ok`, a play's banner only above a result, and equal hosts once
    diffs: bool = True
    failed_stderr: bool = False  # failures go to standard error
    arguments: bool = False  # show task arguments in banners
    custom_stats: bool = False  # show the values from set_stats
    task_path_on_failure: bool = False
    check_mode_markers: bool = False
    host_start: bool = False  # print a line when a host begins a task
    dry_run: bool = False  # print a DRY RUN banner at the start and at the end
