"""`keep_remote_files`: leave a copy of a module and its input on the host, so that it can be run by hand."""

import json
from collections.abc import Mapping
from typing import Any

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.remote.module_utils.no_log import texts_in
from pyplay.remote.module_utils.secret_names import names_secret
from pyplay.transport.connection.shells import exports
from pyplay.transport.shipping.client import RunnerClient, plain_arguments
from pyplay.transport.shipping.module_call import Blob
from pyplay.transport.shipping.parts import REMOTE_DIRECTORY
from pyplay.transport.shipping.result import parse_result
lazy from pyplay.tasks.context import RemoteRequest
lazy from pyplay.tasks.hosts.access import HostAccess
lazy from pyplay.transport.shipping.build import BuiltModule


async def keep_files(
    module: BuiltModule,
    args: dict[str, Any],
    *,
    blobs: Mapping[str, Blob],
    environment: Mapping[str, str],
    interpreters: Mapping[str, str],
    runner: RunnerClient,
    request: RemoteRequest,
    access: HostAccess,
) -> dict[str, Any]:
    """Keep the files of a call that is about to be sent. Return the internal arguments to add to it.

    Some options turn out to be secret only on the host. So the module is told where its input is, and removes it then.
    """
    is_secret = _holds_secret(module, args, blobs, environment, request)
    files = {} if is_secret else _input_files(module, args, blobs, environment)
    is_python = module.style in ("pyplay", "python")
    program = module.main.path + "z" if is_python else module.main.path
    files[program] = module.zip_bytes if is_python else module.script({} if is_secret else args)
    options = {name: args.get(name) for name in ("_ansible_remote_tmp", "_ansible_system_tmpdirs")}
    options |= {"program": program, "files": list(files), "interpreters": interpreters, "_ansible_no_log": True}
    keeper = access.builder.build_file(REMOTE_DIRECTORY / "keep_files.py")
    kept = parse_result(await runner.call(keeper, options, blobs=files))
    if kept.get("failed"):
        message = f"cannot keep the files of '{module.name}' on {request.target}: {kept.get('msg')}"
        access.warn(Diagnostic("files-not-kept", message, severity=Severity.WARNING, help="set remote_tmp"))
        return {}
    if args["_ansible_verbosity"] >= 3:
        message = f"<{request.target}> to run '{module.name}' by hand, as the task's user: {kept.get('command')}"
        hint = "the input is secret, so it was not kept: write it yourself" if is_secret else ""
        access.warn(Diagnostic("kept-files", message, severity=Severity.NOTE, help=hint))
    return {"_ansible_kept_input": kept.get("input")} if is_python else {}


def _holds_secret(
    module: BuiltModule,
    args: dict[str, Any],
    blobs: Mapping[str, Blob],
    environment: Mapping[str, str],
    request: RemoteRequest,
) -> bool:
    # An `AnsibleModule` may crash before it has declared its options, so their names count too.
    secret_options = module.secret_options if module.options else filter(names_secret, args)
    if request.private or any(args.get(name) for name in secret_options):
        return True
    secrets = request.templar.environment.secrets
    # Content in memory was rendered or decrypted. It can be searched only if it is UTF-8.
    contents = [blob.decode(errors="replace") for blob in blobs.values() if isinstance(blob, bytes)]
    if secrets and any("\0" in text or "\ufffd" in text for text in contents):
        return True
    return any(map(secrets.spans, [*texts_in(args), *environment.values(), *contents]))


def _input_files(
    module: BuiltModule, args: dict[str, Any], blobs: Mapping[str, Blob], environment: Mapping[str, str]
) -> dict[str, Blob]:
    files = {"input/files/" + name.replace("/", "%2F"): blob for name, blob in blobs.items()}
    unwrapped = args if module.style in ("want_json", "binary") else {}
    files["input/args.json"] = encoded = json.dumps({**unwrapped, "ANSIBLE_MODULE_ARGS": args}, indent=2).encode()
    if module.style not in ("pyplay", "python"):
        files["input/args"] = plain_arguments(module, args) or encoded
    if environment:
        files["input/environment"] = exports(environment).encode("utf-8", "surrogateescape")
    return files
