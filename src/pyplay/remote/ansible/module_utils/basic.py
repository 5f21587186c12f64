"""`AnsibleModule`, the class through which modules written for Ansible get their arguments and return a result."""

import atexit
import copy
import datetime
import errno
import fcntl
import grp
import hashlib
import json
import locale
import os
import platform
import posix
import pwd
import re
import select
import selectors
import shlex
import shutil
import signal
import stat
import subprocess
import sys
import syslog
import tempfile
import time
import traceback
import types
from functools import reduce
from itertools import chain, repeat
from shlex import quote as shlex_quote

from pyplay.remote.module_utils import edit_lock, host_log, process, scratch
from pyplay.remote.module_utils.module import LACKS, read_arguments
from pyplay.remote.module_utils.no_log import MASK
from pyplay.remote.module_utils.open_files import limit_open_files

from ._attributes import FILE_COMMON_ARGUMENTS, FileAttributes
from .ansible_release import __version__ as _VERSION  # noqa: N812
from .common._utils import get_all_subclasses
from .common.arg_spec import ModuleArgumentSpecValidator
from .common.collections import (
    KeysView,
    Mapping,
    MutableMapping,
    MutableSequence,
    MutableSet,
    Sequence,
    Set,
    is_iterable,
)
from .common.file import _DEFAULT_PERM as DEFAULT_PERM
from .common.file import _PERM_BITS as PERM_BITS
from .common.file import (
    FILE_ATTRIBUTES,
    MODE_OPERATOR_RE,
    S_IRWU_RWG_RWO,
    S_IXANY,
    format_attributes,
    get_flags_from_attributes,
    is_executable,
)
from .common.locale import get_best_parsable_locale
from .common.parameters import (
    DEFAULT_TYPE_VALIDATORS,
    PASS_BOOLS,
    PASS_VARS,
    env_fallback,
    remove_values,
    sanitize_keys,
)
from .common.process import get_bin_path
from .common.sys_info import get_distribution, get_distribution_version, get_platform_subclass
from .common.text.converters import (
    container_to_bytes as json_dict_unicode_to_bytes,
)
from .common.text.converters import (
    container_to_text as json_dict_bytes_to_unicode,
)
from .common.text.converters import (
    jsonify,
    to_bytes,
    to_native,
    to_text,
)
from .common.text.formatters import SIZE_RANGES, bytes_to_human, human_to_bytes, lenient_lowercase
from .common.validation import check_missing_parameters, safe_eval
from .common.warnings import (
    deprecate,
    error_as_warning,
    get_deprecation_messages,
    get_deprecations,
    get_warning_messages,
    get_warnings,
    warn,
)
from .compat import selinux
from .errors import AnsibleFallbackNotFound, AnsibleValidationErrorMultiple, UnsupportedError
from .parsing.convert_bool import BOOLEANS, BOOLEANS_FALSE, BOOLEANS_TRUE, boolean
from .secrets import registered_secrets
from .six import PY2, PY3, b, binary_type, integer_types, iteritems, string_types, text_type

# Other names that modules expect to import from `ansible.module_utils.basic`, directly or with `*`.
_REEXPORTED = (
    AnsibleFallbackNotFound,
    AnsibleValidationErrorMultiple,
    BOOLEANS,
    BOOLEANS_FALSE,
    BOOLEANS_TRUE,
    DEFAULT_PERM,
    FILE_ATTRIBUTES,
    KeysView,
    MODE_OPERATOR_RE,
    Mapping,
    MutableMapping,
    MutableSequence,
    MutableSet,
    PERM_BITS,
    PY2,
    PY3,
    SIZE_RANGES,
    S_IRWU_RWG_RWO,
    S_IXANY,
    Sequence,
    Set,
    UnsupportedError,
    b,
    binary_type,
    chain,
    copy,
    datetime,
    env_fallback,
    errno,
    error_as_warning,
    fcntl,
    format_attributes,
    get_all_subclasses,
    get_best_parsable_locale,
    get_deprecations,
    get_distribution,
    get_distribution_version,
    get_flags_from_attributes,
    get_warnings,
    grp,
    integer_types,
    is_executable,
    is_iterable,
    iteritems,
    json_dict_bytes_to_unicode,
    json_dict_unicode_to_bytes,
    jsonify,
    lenient_lowercase,
    locale,
    platform,
    pwd,
    reduce,
    repeat,
    sanitize_keys,
    select,
    selectors,
    selinux,
    shlex_quote,
    shutil,
    signal,
    stat,
    string_types,
    subprocess,
    syslog,
    tempfile,
    text_type,
    time,
    to_bytes,
    types,
)

_TRACEBACK_VERBOSITY = 3  # the minimum verbosity at which a failure shows its traceback
HAVE_SELINUX = True
HAS_SYSLOG = True
has_journal = False
_literal_eval = safe_eval
NoneType = type(None)
SEQUENCETYPE = (frozenset, Sequence)
PASSWORD_MATCH = re.compile(
    r"^(?!.*?(?:disable|enable|require|force|use|generate)).*(?:pass|token|secret)", re.IGNORECASE
)
NO_SECRETS = re.compile(r"^(?:.*_)?(?:file|path|url|id|type|expir\w*|length|policy|method|ttl)$", re.IGNORECASE)
PASSWD_ARG_RE = re.compile(r"^-{0,2}pass-?(word|wd)?")
USERS_RE = re.compile(r"^[ugo]+$")
PERMS_RE = re.compile(r"^[rwxXstugo]*$")
AVAILABLE_HASH_ALGORITHMS = {}
imap = map


def _find_hash_algorithms():
    """Fill AVAILABLE_HASH_ALGORITHMS with hashlib's algorithms: name → function."""
    for name in ("md5", "sha1", "sha224", "sha256", "sha384", "sha512"):
        try:
            getattr(hashlib, name)()
        except ValueError:  # a policy such as FIPS forbids this algorithm
            continue
        AVAILABLE_HASH_ALGORITHMS[name] = getattr(hashlib, name)


_find_hash_algorithms()
_cached_arguments = []
_ANSIBLE_ARGS = None  # tests and network collections put the JSON of other arguments here
_ANSIBLE_PROFILE = None


def load_arguments():
    """Return the module's arguments, from the file named on the command line or from stdin. They are read only once."""
    if _ANSIBLE_ARGS is not None:
        return json.loads(to_text(_ANSIBLE_ARGS))["ANSIBLE_MODULE_ARGS"]
    if not _cached_arguments:
        try:
            _cached_arguments.append(read_arguments(sys.argv[1:2]))
        except (ValueError, OSError) as error:
            text = "cannot read the module's arguments: %s" % error
            # a module's result goes to stdout
            print(json.dumps({"msg": text, "failed": True, "changed": False}))  # noqa: T201
            sys.exit(1)
    return _cached_arguments[0]


def _load_params():
    """Return a copy of the module's arguments."""
    return dict(load_arguments())


def _task_argument(name):
    """Return an internal argument of the task, even if a subclass has replaced the module's arguments."""
    return _cached_arguments[0].get("_ansible_" + name) if _cached_arguments else None


_NOT_IN_LOG_NAME = re.compile(r"[^\w.-]")
_NO_LIBRARY = re.compile(r"Failed to import the required Python library \(([^)]+)\)")


def missing_required_lib(library, reason=None, url=None):
    """Return the message for a library missing from the host's Python."""
    template = "Failed to import the required Python library (%s) on %s's Python %s."
    sentences = [template % (library, platform.node(), sys.executable)]
    sentences.append(" It is needed %s." % reason if reason else "")
    sentences.append(" See %s." % url if url else "")
    return "".join(sentences) + " Install it, or set ansible_python_interpreter to a Python that has it"


def get_module_path():
    """Return the directory of this file. On a host, it usually exists only in memory."""
    return os.path.dirname(os.path.realpath(__file__))


def get_exception():
    """Return the exception that is being handled. Modules could import this from here up to ansible-core 2.20."""
    return sys.exc_info()[1]


def literal_eval(text):
    """Return the value of a Python literal. Modules could import this from here up to ansible-core 2.20."""
    import ast  # noqa: PLC0415  # rarely needed on hosts

    return ast.literal_eval(text)


def get_platform():
    """Return the name of the operating system, such as `Linux`."""
    return platform.system()


def load_platform_subclass(cls, *args, **kwargs):  # kept for compatibility with older callers
    """Return an instance of the subclass of `cls` for this platform."""
    subclass = get_platform_subclass(cls)
    return object.__new__(subclass)


class _MaskedStream:
    """Stands for a text stream, and masks the values that the function `secrets` returns."""

    def __init__(self, stream, secrets):
        self._stream, self._secrets = stream, secrets

    def write(self, text):
        self._stream.write(remove_values(text, self._secrets()))
        return len(text)

    def __getattr__(self, name):
        return getattr(self._stream, name)


def heuristic_log_sanitize(data, no_log_values=None):
    """Return `data` with `no_log_values` masked, as well as the passwords in URLs (`user:password@host`)."""
    text = re.sub(r"(://[^/\s:@]*:)[^/\s@]+(@)", r"\g<1>%s\2" % MASK, to_text(data))
    return remove_values(text, no_log_values) if no_log_values else text


class AnsibleModule(FileAttributes):
    """One call of a module. `params` holds the validated arguments, and `exit_json` or `fail_json` ends the call."""

    _CHECK_ARGUMENT_TYPES_DISPATCHER = DEFAULT_TYPE_VALIDATORS  # network collections use this attribute
    _masks_result = True  # false for a device's module, whose caller masks `no_log_values` in the output instead

    def __init__(
        self,
        argument_spec,
        bypass_checks=False,
        no_log=False,
        mutually_exclusive=None,
        required_together=None,
        required_one_of=None,
        add_file_common_args=False,
        supports_check_mode=False,
        required_if=None,
        required_by=None,
    ):
        self._name = os.path.splitext(os.path.basename(sys.argv[0] or "module"))[0]
        self.argument_spec = argument_spec
        self.supports_check_mode = supports_check_mode
        self.check_mode = False
        self.bypass_checks = bypass_checks
        self.no_log = no_log
        self.mutually_exclusive = mutually_exclusive
        self.required_together = required_together
        self.required_one_of = required_one_of
        self.required_if = required_if
        self.required_by = required_by
        self.cleanup_files = []
        self.run_command_environ_update = {}
        self.aliases = {}
        self.no_log_values = set()
        self._diff = self._debug = False
        if add_file_common_args:
            for name, option in FILE_COMMON_ARGUMENTS.items():
                self.argument_spec.setdefault(name, dict(option))
        # Subclasses override these steps, so they have Ansible's names and order.
        self._check_locale()
        self._load_params()
        self._set_internal_properties()
        self._catch_signals()
        given = set(self.params)
        self.__validate()
        if self.check_mode and not self.supports_check_mode:
            message = "the module %s does not support check mode" % self._name
            self.exit_json(skipped=True, msg=message)
        self.__warn_about_options(given)
        if not self.no_log:
            self._log_invocation()
        self._set_cwd()
        path = self.params.get("path") or self.params.get("dest")
        if add_file_common_args and isinstance(path, str) and not self.check_mode:
            edit_lock.hold(path)
            self._at_exit(edit_lock.release_all)

    # -- starting -----------------------------------------------------------------------------------------------

    def _check_locale(self):
        """Give the programs that the module starts another locale, if the host lacks the one that is set."""
        os.environ.setdefault("LANG", "C")
        try:
            locale.setlocale(locale.LC_ALL, "")
        except locale.Error:
            os.environ.update(process.locale_fallback())

    def _catch_signals(self):
        for number in _ENDING_SIGNALS:
            signal.signal(number, _exit_on_signal)
        os.fork = _fork

    def _at_exit(self, function, *args):
        atexit.register(function, *args)

    def _set_cwd(self):
        """Leave a working directory that is gone or cannot be read, and return the working directory."""
        try:
            if os.access(os.getcwd(), os.R_OK):
                return os.getcwd()
        except OSError:
            pass  # it has been removed
        os.chdir(self.tmpdir)
        return self.tmpdir

    def _load_params(self):
        """Set `params` to the module's arguments, including the internal ones."""
        self.params = _load_params()

    def _set_internal_properties(self, argument_spec=None, module_parameters=None):  # Ansible's signature
        """Move the arguments named `_ansible_*` from `params` to attributes."""
        parameters = self.params if module_parameters is None else module_parameters
        arguments = {name: parameters.pop(name) for name in list(parameters) if str(name).startswith("_ansible_")}
        limit_open_files(arguments)
        for name, (attribute, default) in PASS_VARS.items():
            value = arguments.get("_ansible_" + name)
            if value is None:
                if not hasattr(self, attribute):
                    setattr(self, attribute, default)
            else:
                setattr(self, attribute, boolean(value) if name in PASS_BOOLS else value)
        if self.ansible_version == "0.0":
            self.ansible_version = _VERSION

    # -- arguments ----------------------------------------------------------------------------------------------

    def __validate(self):
        """Validate and convert `params` in place.

        Fails the module if they are invalid, unless `bypass_checks` is set.
        """
        validator = ModuleArgumentSpecValidator(
            self.argument_spec,
            self.mutually_exclusive,
            self.required_together,
            self.required_one_of,
            self.required_if,
            self.required_by,
        )
        validator.module_name = self._name
        result = validator.validate(self.params)
        self.params.clear()
        self.params.update(result.validated_parameters)
        self.no_log_values.update(to_native(value) for value in result._no_log_values)
        if self.no_log_values and _task_argument("kept_input"):
            scratch.remove_tree(_task_argument("kept_input"))
        if _task_argument("secrets") is not None:  # one of pyplay's tasks, which shows the traceback of a crash
            sys.stderr = _MaskedStream(sys.stderr, self.__secrets)
        self.aliases.update(result._aliases)
        if result.errors and not self.bypass_checks:
            errors = list(result.errors)
            if self._ignore_unknown_opts:
                errors = [error for error in errors if not isinstance(error, UnsupportedError)]
            if errors:
                self.fail_json(msg="; ".join(error.msg for error in errors))

    def __warn_about_options(self, given):
        """Warn about options that look like secrets but do not set `no_log`, and about deprecated options in use."""
        for name, option in self.argument_spec.items():
            kind = option.get("type", "str")
            secret = PASSWORD_MATCH.search(name) and not NO_SECRETS.search(name)
            if secret and option.get("no_log") is None and kind != "bool" and not option.get("choices"):
                self.warn("the module does not declare whether its option %r is secret (no_log)" % name)
            if option.get("removed_in_version") and name in given:
                version = option["removed_in_version"]
                self.deprecate(
                    "the option %r is deprecated" % name,
                    version=version,
                    collection_name=option.get("removed_from_collection"),
                )
            elif option.get("removed_at_date") and name in given:
                self.deprecate(
                    "the option %r is deprecated" % name,
                    date=option["removed_at_date"],
                    collection_name=option.get("removed_from_collection"),
                )

    def fail_on_missing_params(self, required_params=None):
        """Fail if any option in `required_params` has no value."""
        try:
            check_missing_parameters(self.params, required_params)
        except TypeError as error:
            self.fail_json(msg=to_native(error))

    def boolean(self, arg):
        """Convert `arg` to a boolean, or fail."""
        if arg is None:
            return arg
        try:
            return boolean(arg)
        except TypeError as error:
            return self.fail_json(msg=to_native(error))

    # -- paths and conversions ----------------------------------------------------------------------------------

    @property
    def tmpdir(self):
        """A private temporary directory, which is created on first access and removed when the module exits."""
        if self._tmpdir is None or not os.path.isdir(self._tmpdir):
            arguments = {
                "_ansible_remote_tmp": self._remote_tmp,
                "_ansible_system_tmpdirs": _task_argument("system_tmpdirs"),
            }
            self._tmpdir = scratch.make_directory(scratch.places_in(arguments), "ansible-moduletmp-", executable=True)
            if not self._keep_remote_files or self.__secrets():
                self._at_exit(_remove_own_directory, self._tmpdir, os.getpid())
        return self._tmpdir

    def get_bin_path(self, arg, required=False, opt_dirs=None):
        """Return the path of the program named `arg`.

        If the program is not found, the result is None, or the module fails if `required` is true.
        """
        try:
            return get_bin_path(arg, opt_dirs)
        except ValueError as error:
            if required:
                self.fail_json(msg=to_native(error), **{LACKS: ["program", to_native(arg)]})
        return None

    bytes_to_human = pretty_bytes = staticmethod(bytes_to_human)

    @staticmethod
    def human_to_bytes(number, isbits=False):
        """Parse a human-readable size into bytes."""
        return human_to_bytes(number, isbits=isbits)

    def check_file_absent_if_check_mode(self, file_path):
        """Whether check mode is on and the file is missing.

        In a real run, an earlier task might have created the file.
        """
        return self.check_mode and not os.path.exists(file_path)

    def jsonify(self, data):
        """Return JSON text."""
        try:
            return jsonify(data)
        except (TypeError, UnicodeError) as error:
            return self.fail_json(msg=to_text(error))

    def from_json(self, data):
        """Parse JSON text. Raises ValueError."""
        return json.loads(data)

    def get_buffer_size(self, fd):  # an older interface
        """Return the read buffer size."""
        return 9000

    # -- messages -----------------------------------------------------------------------------------------------

    def warn(self, warning, **details):
        """Add a warning to the result."""
        warn(warning, **details)

    def error_as_warning(self, msg, exception, **details):  # Ansible's signature
        """Add an exception to the result as a warning."""
        warn("%s: %s" % (msg, exception) if msg else str(exception))

    def deprecate(self, msg, version=None, date=None, collection_name=None, **details):
        """Add a deprecation notice to the result."""
        if version is not None and date is not None:
            raise AssertionError("a deprecation takes a version or a date, not both")
        deprecate(msg, version=version, date=date, collection_name=collection_name, **details)

    def debug(self, msg):
        """Log `msg` if debugging is enabled."""
        if self._debug:
            self.log("[debug] %s" % msg)

    def log(self, msg, log_args=None):
        """Write to the host's syslog, with secrets masked. Does nothing if the task has `no_log`."""
        if self.no_log or _task_argument("no_log"):
            return
        hidden = self.__secrets()
        text = remove_values(to_text(msg, errors="surrogate_or_replace"), hidden)
        if log_args:
            printable = ("%s=%s" % (name, remove_values(value, hidden)) for name, value in log_args.items())
            text = "%s (%s)" % (text, " ".join(printable))
        self._log_to_syslog(text)

    def _log_to_syslog(self, msg):
        host_log.write(_NOT_IN_LOG_NAME.sub("_", str(self._name)), msg, self._syslog_facility, self._target_log_info)

    def __secrets(self):
        return self.no_log_values.union(registered_secrets(), _task_argument("secrets") or ())

    def _log_invocation(self):
        """Log the module's invocation and arguments on the host."""
        printable = {}
        for name, value in self.params.items():
            option = self.argument_spec.get(self.aliases.get(name, name), {})
            secret = option.get("no_log")
            if secret is None:
                secret = (
                    bool(PASSWORD_MATCH.search(name)) and option.get("type") != "bool" and not option.get("choices")
                )
            printable[name] = "NOT_LOGGING_PASSWORD" if secret else value
        secrets = self.__secrets()
        # Validation may have split a secret into the items of a list.
        self.log(host_log.describe_call(printable, secrets.union(*(secret.split(",") for secret in secrets))))

    # -- exiting ------------------------------------------------------------------------------------------------

    def exit_json(self, **kwargs):
        """Write the result and exit successfully."""
        self.do_cleanup_files()
        self._return_formatted(kwargs)
        sys.exit(0)

    def fail_json(self, msg, **kwargs):
        """Write a failed result with `msg` and exit. The traceback is included at verbosity -vvv and higher.

        In check mode, the result also names a missing program or library under the key `LACKS`. A plan needs that
        information, because an earlier task may install what is missing.
        """
        kwargs["failed"] = True
        kwargs["msg"] = msg
        if not self.check_mode:
            kwargs.pop(LACKS, None)
        elif LACKS not in kwargs and _NO_LIBRARY.search(to_text(msg)):
            kwargs[LACKS] = ["library", _NO_LIBRARY.search(to_text(msg)).group(1)]
        current = sys.exc_info()[0]
        exception = kwargs.pop("exception", None)
        if isinstance(exception, BaseException):
            kwargs["exception"] = "".join(
                traceback.format_exception(type(exception), exception, exception.__traceback__)
            )
        elif exception is not None:
            kwargs["exception"] = exception
        elif current is not None and current is not SystemExit:
            kwargs["exception"] = traceback.format_exc()
        if self._verbosity < _TRACEBACK_VERBOSITY:
            kwargs.pop("exception", None)
        self.do_cleanup_files()
        self._return_formatted(kwargs)
        sys.exit(1)

    def _return_formatted(self, result):
        """Add file attributes, warnings and deprecations to `result`, name its secrets, and print it as JSON."""
        self.add_path_info(result)
        result.setdefault("changed", False)
        result.setdefault("invocation", {"module_args": self.__public_params()})
        for warning in _as_list(result.pop("warnings", ())):
            self.warn(warning if isinstance(warning, str) else to_text(warning))
        for entry in _as_list(result.pop("deprecations", ())):
            self.__add_deprecation(entry)
        if get_warning_messages():
            result["warnings"] = list(get_warning_messages())
        if get_deprecation_messages():
            result["deprecations"] = list(get_deprecation_messages())
        secrets = registered_secrets()
        if _task_argument("secrets") is not None:  # one of pyplay's tasks, which masks these values in its output
            secrets = secrets + sorted(map(to_text, self.no_log_values))
        elif self._masks_result:
            flags = {name: result[name] for name in ("changed", "failed", "skipped") if name in result}
            result = remove_values(result, self.no_log_values)
            result.update(flags)
        if secrets:
            result["_secrets"] = secrets
        self._record_module_result(result)

    def _record_module_result(self, o):  # Ansible's signature
        """Print the result."""
        sys.stdout.write("\n%s\n" % jsonify(o))
        sys.stdout.flush()

    def __add_deprecation(self, entry):
        if isinstance(entry, Mapping):
            details = {name: entry.get(name) for name in ("version", "date", "collection_name")}
            self.deprecate(entry["msg"], **details)
        elif isinstance(entry, (list, tuple)) and len(entry) == 2:
            self.deprecate(entry[0], version=entry[1])
        else:
            self.deprecate(to_text(entry))

    def __public_params(self):
        return {name: value for name, value in self.params.items() if not name.startswith("_ansible_")}

    def add_cleanup_file(self, path):
        """Register a file or directory for removal when the module exits."""
        if path not in self.cleanup_files:
            self.cleanup_files.append(path)

    def do_cleanup_files(self):
        """Remove the files registered for cleanup."""
        for path in self.cleanup_files:
            self.cleanup(path)

    def cleanup(self, tmpfile):
        """Remove a file. If that fails, print a message to stderr."""
        if os.path.exists(tmpfile):
            try:
                os.unlink(tmpfile)
            except OSError as error:
                sys.stderr.write("could not cleanup %s: %s" % (tmpfile, to_native(error)))

    # -- programs -----------------------------------------------------------------------------------------------

    def run_command(
        self,
        args,
        check_rc=False,
        close_fds=True,  # ignored: only the file descriptors in `pass_fds` are inherited
        executable=None,
        data=None,
        binary_data=False,
        path_prefix=None,
        cwd=None,
        use_unsafe_shell=False,
        prompt_regex=None,
        environ_update=None,
        umask=None,
        encoding="utf-8",
        errors="surrogate_or_strict",
        expand_user_and_vars=True,
        pass_fds=None,
        before_communicate_callback=None,
        ignore_invalid_cwd=True,
        handle_exceptions=True,
    ):
        """Run a program and return (rc, stdout, stderr).

        `args` is a list of arguments, or a string that is split into arguments. If `use_unsafe_shell` is true, a shell
        runs it. The output is decoded with `encoding`. If `encoding` is None, the output is returned as bytes.

        If the program prints a match for `prompt_regex` and then falls silent, it is killed and rc is 257.
        If `check_rc` is true, a non-zero rc fails the module.
        """
        if not isinstance(args, (list, str, bytes)):
            self.fail_json(rc=257, cmd=args, msg="run_command takes a list or a string, not %r" % type(args))
        argv = _build_command(args, use_unsafe_shell, executable or self._shell, expand_user_and_vars)
        printable = self._clean_args(args if use_unsafe_shell else argv)
        if not argv:
            self.fail_json(rc=257, stdout="", stderr="", cmd=printable, msg="Error executing command: it is empty")
        environment = self.__environment(environ_update, path_prefix)
        if cwd is not None:
            cwd = os.path.abspath(os.path.expanduser(to_native(cwd)))
            if not os.path.isdir(cwd):
                if not ignore_invalid_cwd:
                    self.fail_json(msg="cwd is not a valid directory: %s" % cwd)
                cwd = None
        stdin_data = to_bytes(data) + (b"" if binary_data else b"\n") if data else None
        self.debug("Executing: " + printable)
        try:
            rc, out, err = process.run(
                argv,
                stdin=stdin_data,
                cwd=cwd,
                environment=environment,
                umask=umask,
                binary=True,
                plain=False,
                pass_fds=tuple(pass_fds or ()),
                started=before_communicate_callback,
                prompt=_compile_prompt(prompt_regex),
            )
        except OSError as error:
            if not handle_exceptions:
                raise
            message = "Error executing command %s: %s" % (printable, error.strerror or error)
            return self.fail_json(rc=error.errno or 1, stdout="", stderr="", msg=message, cmd=printable)
        except process.Prompted as prompted:
            reason = b"the program asks for input and none was given"
            return (257,) + _decode_outputs(prompted.output, reason, encoding, errors)
        out, err = _decode_outputs(out, err, encoding, errors)
        if rc != 0 and check_rc:
            message = to_text(err).rstrip()
            self.fail_json(cmd=printable, rc=rc, stdout=out, stderr=err, msg=message)
        return rc, out, err

    def __environment(self, update, path_prefix):
        environment = dict(self.run_command_environ_update)
        environment.update(update or {})
        if path_prefix:
            path = environment.get("PATH") or os.environ.get("PATH", "")
            environment["PATH"] = os.pathsep.join([path_prefix, path]) if path else path_prefix
        return {to_native(name): to_native(value) for name, value in environment.items()}

    def _clean_args(self, args):
        """Return a command line for display, with the values of options such as `--password` masked."""
        if isinstance(args, (str, bytes)):
            try:
                argv = shlex.split(to_native(args))
            except ValueError:  # a shell allows a lone quote in a comment or a here-document
                argv = to_native(args).split()
        else:
            argv = [to_native(word) for word in args if word is not None]
        printable, mask_next = [], False
        for word in argv:
            if mask_next:
                printable.append(MASK)
                mask_next = False
                continue
            match = re.match(r"(-{1,2}[-\w]*?(?:pass(?!ive)|token|secret)[-\w]*)(=?)(.*)", word)
            if match and match.group(2):
                printable.append("%s=%s" % (match.group(1), MASK))
                continue
            mask_next = match is not None and not match.group(3)
            printable.append(heuristic_log_sanitize(word, self.no_log_values))
        return " ".join(shlex.quote(word) for word in printable)


_ENDING_SIGNALS = (signal.SIGTERM, signal.SIGHUP)


def _exit_on_signal(number, frame):  # the signature of a signal handler
    raise SystemExit(128 + number)


def _fork() -> int:
    """Fork a child without `_exit_on_signal`, which may miss the SIGTERM that a process pool sends and waits for."""
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, _ENDING_SIGNALS)
    try:
        pid = posix.fork()
        for number in _ENDING_SIGNALS:
            if pid == 0 and signal.getsignal(number) is _exit_on_signal:
                signal.signal(number, signal.SIG_DFL)
        return pid
    finally:
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)


def _remove_own_directory(path, owner):
    if os.getpid() == owner:  # and not a process that the module has forked
        shutil.rmtree(path, ignore_errors=True)


def _as_list(value):
    if value is None:
        return []
    return value if isinstance(value, (list, tuple)) else [value]


def _decode_outputs(out, err, encoding, errors):
    if encoding is None:
        return out, err
    return to_text(out, encoding, errors), to_text(err, encoding, errors)


def _compile_prompt(regex):
    if not regex:
        return None
    try:
        return re.compile(to_bytes(regex), re.MULTILINE)
    except re.error as error:
        raise ValueError("%r is not a valid regular expression: %s" % (regex, error)) from None


def _build_command(args, shell, executable, expand):
    """Return the command to run: an argv, a shell line, or an argv for a shell other than /bin/sh."""
    if shell:
        line = to_native(args) if isinstance(args, (str, bytes)) else " ".join(shlex.quote(to_native(w)) for w in args)
        return line if executable in (None, "/bin/sh") else [executable, "-c", line]
    argv = shlex.split(to_native(args)) if isinstance(args, (str, bytes)) else args
    argv = [to_native(word) for word in argv if word is not None]
    return [os.path.expanduser(os.path.expandvars(word)) for word in argv] if expand else argv
