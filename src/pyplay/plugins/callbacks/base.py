"""pyplay's implementation of `ansible.plugins.callback.CallbackBase`.

Published callbacks also call the methods that start with an underscore, so those keep Ansible's names and signatures.
Source: the Ansible documentation, "Developing plugins", and the calls that published callbacks make.
"""

from collections.abc import Callable, Mapping
from functools import cache, cached_property
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import Result, ResultView
from pyplay.plugins.api.ansible.plugins import callback
from pyplay.plugins.api.ansible.vars.clean import copy_as_plain, strip_internal_keys
from pyplay.plugins.api.plugin_options import PluginOptions
from pyplay.report.assembly import display_options_of
from pyplay.report.dump import dump
from pyplay.report.lines import host_and_delegate
from pyplay.report.shown import clean, is_debug, is_verbose
from pyplay.report.yaml_dump import dump_yaml
from pyplay.tasks.contract.events import CENSORED_ITEM
lazy from pyplay.plugins.api.config import PluginConfig
lazy from pyplay.plugins.callbacks.console import Console


def ignore(*_: Any, **__: Any) -> None:
    """Do nothing: the default for every callback method."""


class CallbackBase(callback.CallbackBase):
    """The base class of callback plugins.

    Plugins do not inherit from it directly. `modules.register_modules` creates a subclass that sets the three
    `_pyplay_*` attributes, and plugins import that subclass.
    """

    _pyplay_console: Console
    _pyplay_config: PluginConfig
    _pyplay_warnings: Callable[[Mapping[str, Any]], None]
    disabled = False
    wants_implicit_tasks = False

    def __init__(self, display: Any = None, options: Any = None) -> None:
        super().__init__(display or self._display)
        if options is not None:
            self.set_options(direct=options)

    @cached_property
    def _plugin_options(self) -> dict[str, Any]:
        return {}

    @cached_property
    def _pyplay_options(self) -> PluginOptions:
        config = self._pyplay_config
        return config.new_options(config.get_configuration_definitions("callback", self._load_name))

    def _pyplay_values(self) -> dict[str, Any]:
        return self._plugin_options  # not `_options`, in which many callbacks keep the command line options

    def set_options(self, task_keys: Any = None, var_options: Any = None, direct: Any = None) -> None:
        """Read all options. Their definitions are looked up again, because a plugin may have added definitions."""
        vars(self).pop("_pyplay_options", None)
        super().set_options(task_keys, var_options, direct)

    def _option_or(self, name: str, default: Any) -> Any:
        try:
            return self.get_option(name)
        except KeyError:
            return default

    @staticmethod
    def host_label(result: Any) -> str:
        """Return `host`, or `host -> delegate`."""
        return host_and_delegate(result.ended, str)

    def _run_is_verbose(self, result: Any, verbosity: int = 0) -> bool:
        is_shown = self._display.verbosity > verbosity or is_verbose(result.result)
        return is_shown and not result.result.get("_ansible_verbose_override")

    def _dump_results(
        self, result: ResultView, indent: int | None = None, sort_keys: Any = None,
        keep_invocation: Any = None, serialize: bool = True,  # noqa: FBT001, FBT002
    ) -> Any:  # fmt: skip
        del sort_keys
        detailed, console = self._display.verbosity > 2, self._pyplay_console
        hidden = {"exception": True, "diff": not detailed, "invocation": not (detailed or keep_invocation)}
        values = strip_internal_keys(
            {key: copy_as_plain(value) for key, value in result.items() if not hidden.get(key)}
        )
        if not serialize:
            return values
        form = display_options_of(console.settings, console.output, check=False).format
        form = replace(form, pretty=self._option_or("pretty_results", None))
        if self._option_or("result_format", "json") == "yaml":
            return dump_yaml(values, form)
        if not indent and (detailed or is_verbose(result) or form.pretty):
            indent = form.indent
        return dump(values, indent=None if form.pretty is False else indent)

    def _clean_results(self, result: Result, task_name: str) -> None:
        if is_debug(task_name):
            for key in result.keys() - clean(result, action=task_name).keys():
                if not str(key).startswith("_"):
                    del result[key]

    def _handle_warnings(self, res: dict[str, Any]) -> None:
        self._pyplay_warnings({key: res.pop(key, ()) for key in ("warnings", "deprecations")})

    def _handle_exception(self, result: Result, use_stderr: Any = None) -> None:
        text = str(result.pop("exception", ""))
        if "\n" in text and self._display.verbosity > 2:
            self._display.display(text, color=self._pyplay_console.colour_of("error"), stderr=use_stderr)

    def _handle_warnings_and_exception(self, result: Any) -> None:
        self._handle_warnings(result.result)
        self._handle_exception(result.result)

    def _get_diff(self, difflist: Any) -> str:
        return self._pyplay_console.output.diff(difflist)

    def _get_item_label(self, result: ResultView) -> Any:
        return CENSORED_ITEM if result.get("_ansible_no_log") else result.get("_ansible_item_label", result.get("item"))

    def _print_task_path(self, task: Any, color: str = "dark gray") -> None:
        if path := task.get_path():
            self._display.display(f"task path: {path}", color=color)

    def set_play_context(self, play_context: Any) -> None:
        """Receive the options of the run, before each play starts."""

    def _process_items(self, result: Any) -> None:
        result.result.pop("results", None)


def _result_args(result: Any, ignore_errors: Any = None) -> tuple[Any, ...]:
    return (result.host.name, result.result, *(() if ignore_errors is None else (ignore_errors,)))


def _async_args(result: Any) -> tuple[Any, ...]:
    return result.host.name, result.result, result.result.get("ansible_job_id")


def _same_args(*args: Any, **kwargs: Any) -> tuple[Any, ...]:
    return *args, *kwargs.values()


def _task_start_args(task: Any, is_conditional: Any) -> tuple[Any, ...]:
    return task.name, is_conditional


def _notify_args(handler: Any, host: Any) -> tuple[Any, ...]:
    return host, handler


def _on_any_args(*args: Any, **kwargs: Any) -> tuple[Any, ...]:
    return args, kwargs


_ONE_ARGUMENT_CONVERTERS: Mapping[str, Callable[[Any], tuple[Any, ...]]] = {
    "runner_on_skipped": lambda result: (result.host.name, result.result.get("item")),
    "runner_on_async_poll": lambda result: (*_async_args(result), 0),
    "on_file_diff": lambda result: (result.host.name, result.result.get("diff")),
    "playbook_on_start": lambda _: (),
    "playbook_on_play_start": lambda play: (play.name,),
}
_LEGACY_METHODS: Mapping[str, Callable[..., tuple[Any, ...]]] = {
    **_ONE_ARGUMENT_CONVERTERS,
    **dict.fromkeys(("runner_on_ok", "runner_on_failed", "runner_on_unreachable"), _result_args),
    **dict.fromkeys(("runner_on_async_ok", "runner_on_async_failed"), _async_args),
    **dict.fromkeys(("playbook_on_stats", "playbook_on_vars_prompt"), _same_args),
    **dict.fromkeys(("playbook_on_no_hosts_matched", "playbook_on_no_hosts_remaining"), _same_args),
    "playbook_on_task_start": _task_start_args,
    "playbook_on_notify": _notify_args,
    "on_any": _on_any_args,
}
"""The methods of the callback API before Ansible 2, which have no `v2_` prefix.

Each name maps to a function that converts the arguments of the `v2_` method to those of the legacy method.
"""

_V2_ONLY_METHODS = (
    "runner_on_start", "runner_item_on_ok", "runner_item_on_failed", "runner_item_on_skipped", "runner_retry",
    "playbook_on_handler_task_start", "playbook_on_include",
)  # fmt: skip


_PLAY_METHODS = (
    "playbook_on_start", "playbook_on_play_start", "playbook_on_stats", "playbook_on_vars_prompt",
    "playbook_on_no_hosts_matched", "playbook_on_no_hosts_remaining",
)  # fmt: skip


def hears_of_tasks(plugin: Any) -> bool:
    """Whether `plugin` has a method of its own for anything that happens within a play."""
    return any(
        getattr(getattr(plugin, name, None), "__func__", None) is not default
        for name, default in default_methods().items()
        if name.removeprefix("v2_") not in _PLAY_METHODS
    )


@cache
def default_methods() -> dict[str, Callable[..., None]]:
    """Return the default callback methods. Each `v2_` method calls the plugin's legacy method, if it defines one."""

    def make_forwarder(name: str) -> Callable[..., None]:
        def forward(self: Any, *args: Any, **kwargs: Any) -> None:
            if getattr(self.__class__, name) is not ignore:
                getattr(self, name)(*_LEGACY_METHODS[name](*args, **kwargs))

        return forward

    return {
        **dict.fromkeys((*_LEGACY_METHODS, *(f"v2_{name}" for name in _V2_ONLY_METHODS)), ignore),
        **{f"v2_{name}": make_forwarder(name) for name in _LEGACY_METHODS},
    }
