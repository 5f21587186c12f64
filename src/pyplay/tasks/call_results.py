"""Turn a host's answer into a result: parse it, limit its facts, and add what only the controller knows."""

from collections.abc import Mapping
from typing import Any

from pyplay.base.diagnostics.errors import RunnerError
from pyplay.base.source.shapes import ModuleOptions, Result, is_map
from pyplay.base.source.text import may_be_evaluated
from pyplay.language.playbook.action_table import traits_of
from pyplay.tasks.call_secrets import learn_from_result
from pyplay.tasks.contract.hints import add_become_hint, add_library_hint
from pyplay.transport.shipping.fact_rules import FactRule, third_party_rule
from pyplay.transport.shipping.quota import Quota, cost_of
from pyplay.transport.shipping.result import MAX_VALUES, CallResult, has_too_many_lines, parse_result
from pyplay.transport.shipping.sanitizer import limit_facts
lazy from pyplay.language.templating.secrets import SecretTexts
lazy from pyplay.tasks.context import RemoteRequest
lazy from pyplay.tasks.evaluate import Evaluator
lazy from pyplay.tasks.hosts.access import HostAccess
lazy from pyplay.tasks.hosts.connection_options import Destination, login_user
lazy from pyplay.transport.shipping.build import BuiltModule
lazy from pyplay.transport.shipping.interpreter import Interpreter

_MAX_INLINE_PARSE_BYTES = 1 << 16  # larger results are parsed in a thread; this many bytes take about a millisecond


async def parse_answer(answer: CallResult, secrets: SecretTexts, evaluator: Evaluator) -> Result:
    """Return the result in a module's output, and add its secrets to `secrets`. Raises RunnerError."""

    def parse() -> Result:
        result = parse_result(answer)
        learn_from_result(secrets, result)
        return result

    return await evaluator.in_thread(parse) if len(answer.stdout) > _MAX_INLINE_PARSE_BYTES else parse()


def raw_result(status: int, out: bytes, errors: bytes, destination: Destination, quota: Quota) -> Result:
    """Return the result of a command line. Raises RunnerError if it has written too much."""
    quota.take(cost_of(out) + cost_of(errors))
    result: Result = {
        "rc": status,
        "stdout": out.decode("utf-8", "backslashreplace"),
        "stderr": errors.decode("utf-8", "backslashreplace"),
    }
    if has_too_many_lines(result):
        raise RunnerError(f"the command wrote more than {MAX_VALUES} lines")
    suggest_fix(result, destination)
    return result


def fact_rule(
    request: RemoteRequest, access: HostAccess, called_as: str, module: BuiltModule, args: ModuleOptions
) -> FactRule:
    """Return the rule that says which facts a call may return.

    If data from the host chose the module, the rule is strict. Otherwise, a host could choose a module that is
    allowed to return more facts.
    """
    name = module.name.rpartition(".")[2]
    detects = traits_of(request.task.resolved_action).detects
    if request.named_by_data or (detects and not may_be_evaluated(called_as)):  # the name came from host data
        # `package` and `service` call setup to detect the host's manager
        return FactRule(traits_of(name).facts) if name == "setup" else FactRule()
    if not module.builtin:
        return third_party_rule(module, request.task.args, args)
    if name == "async_status":
        return access.job_facts.get(str(args.get("jid")), FactRule())
    return FactRule(traits_of(name).facts)


def check_facts(request: RemoteRequest, result: Result, rule: FactRule) -> None:
    """Remove the facts that `rule` does not allow, and note those that it does not expect."""
    limit_facts(result, rule.allowed)
    if is_map(facts := result["ansible_facts"]):
        request.unexpected_facts.update(fact for fact in facts if fact not in rule.expected)


def note_interpreter(
    request: RemoteRequest, access: HostAccess, result: Result, interpreter: Interpreter, destination: Destination
) -> None:
    """Report the discovered interpreter as a fact: once, and again after the fact was cleared."""
    if not interpreter.discovered or request.target != request.owner:
        return
    if not access.connections.should_report_interpreter(
        request.owner, request.task.id, lambda: _has_interpreter_fact(request)
    ):
        return
    if not isinstance(result.get("ansible_facts"), dict):  # a host may send anything
        result.pop("ansible_facts", None)
    facts: dict[str, Any] = result.setdefault("ansible_facts", {})
    facts.setdefault("discovered_interpreter_python", interpreter.path)
    if interpreter.last_resort and not destination.silent:
        tried = ", ".join(destination.candidates)
        warning = f"No python interpreters found for host '{request.target}' among {tried}: using {interpreter.path}"
        result["warnings"] = [*(result.get("warnings") or ()), warning]


def _has_interpreter_fact(request: RemoteRequest) -> bool:
    facts = request.templar.scope.get("ansible_facts")
    return isinstance(facts, Mapping) and "discovered_interpreter_python" in facts


def suggest_fix(result: Result, destination: Destination) -> None:
    """Add a hint to a `result` that has failed for lack of a library here, or of privileges without become."""
    if destination.connection.kind == "local":
        add_library_hint(result)
    if destination.become is None:
        add_become_hint(result, lambda: login_user(destination.connection))
