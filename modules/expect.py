"""Run a command on its own terminal and answer its prompts."""

import datetime as dt
import os
import re
import shlex

from pyplay.remote.module_utils import commands, phrases
from pyplay.remote.module_utils.module import missing_path

TRAITS = {
    "text": "command",
    "confidential": ("responses",),
    "result_keys": ("rc", "stdout", "stderr", "stdout_lines", "stderr_lines", "cmd", "start", "end", "delta"),
    "touches": {"writes": ("creates", "removes"), "reads": ("chdir",)},
}
OPTIONS = {
    "options": {
        "command": {"type": "str", "required": True, "doc": "The command line, run without a shell."},
        "responses": {
            "type": "dict",
            "required": True,
            "doc": "Maps regular expressions for prompts to answers; a list supplies successive answers.",
        },
        "chdir": {"type": "path", "doc": "Change into this directory first."},
        "creates": {"type": "path", "doc": "Skip the command if this path or glob exists."},
        "removes": {"type": "path", "doc": "Skip the command unless this path or glob exists."},
        "timeout": {
            "type": "raw",
            "default": 30,
            "nullable": True,
            "doc": "Seconds to wait for the next prompt; null for no limit.",
        },
        "echo": {"type": "bool", "default": False, "doc": "Show the answers in the output."},
    },
    "check_mode": "none",
    "diff": False,
    "platforms": "posix",
    "returns": {
        "cmd": "The command line.",
        "stdout": "The terminal's output.",
        "rc": "The exit status.",
        "start": "When the command started, in the host's local time.",
        "end": "When the command ended.",
        "delta": "How long the command took.",
    },
}

SEARCH_WINDOW = 2000  # bytes of output to search for a prompt
# Seconds to wait before answering. A program that turns echo off discards any input that arrived earlier.
ANSWER_DELAY = 0.05


class Question:
    """A prompt's pattern and its answers. A single answer is reused, but each answer of a list is used once."""

    def __init__(self, pattern, answers):
        """Initialize with the expression's text and the answer or answers; raises re.error."""
        self.text = pattern
        self.pattern = re.compile(pattern.encode("utf-8"), re.DOTALL)
        self.is_sequence = isinstance(answers, list)
        self.answers = [str(answer) for answer in answers] if self.is_sequence else [str(answers)]

    def answer(self):
        """Return the next answer as bytes, or None if there is none left."""
        if not self.answers:
            return None
        text = self.answers.pop(0) if self.is_sequence else self.answers[0]
        return text.rstrip("\n").encode("utf-8") + b"\n"


class NoAnswerError(Exception):
    """A prompt appeared again after its list of answers was used up."""


class Dialogue:
    """Runs a program on a pseudo-terminal, collects its output and answers its prompts."""

    def __init__(self, argv, questions, echo):
        """Start the program; raises OSError."""
        import pty  # noqa: PLC0415  # not needed if the command is skipped
        import subprocess  # noqa: PLC0415

        self.questions = questions
        self.output = b""
        self.matched_up_to = 0  # offset in `output` at which the last answered prompt ends
        self.master, slave = pty.openpty()
        if not echo:
            switch_echo_off(slave)
        try:
            self.child = subprocess.Popen(
                argv,
                stdin=slave,
                stdout=slave,
                stderr=slave,
                start_new_session=True,
                preexec_fn=set_controlling_terminal,  # noqa: PLW1509  # modules have no threads
            )
        except BaseException:
            os.close(self.master)
            raise
        finally:
            os.close(slave)

    def answer_until_exit(self, timeout):
        """Answer prompts until the program exits; return False if `timeout` seconds pass without a prompt."""
        import select  # noqa: PLC0415  # not needed if the command is skipped
        import time  # noqa: PLC0415

        deadline = None if timeout is None else time.monotonic() + timeout
        while True:
            remaining = None if deadline is None else deadline - time.monotonic()
            if remaining is not None and remaining <= 0:
                return False
            if not select.select([self.master], [], [], 0.2 if remaining is None else min(remaining, 0.2))[0]:
                if self.child.poll() is not None:
                    return True
                continue
            try:
                data = os.read(self.master, 4096)
            except OSError:  # the terminal's other end is closed
                data = b""
            if not data:
                return self.wait_for_exit(None if deadline is None else max(0.0, deadline - time.monotonic()))
            self.output += data
            while self.respond():
                deadline = None if timeout is None else time.monotonic() + timeout

    def wait_for_exit(self, seconds):
        """Wait for the program after it has closed its terminal. Return whether it exited within `seconds`."""
        import subprocess  # noqa: PLC0415  # not needed if the command is skipped

        try:
            self.child.wait(seconds)
        except subprocess.TimeoutExpired:
            return False
        return True

    def respond(self):
        """Answer the first prompt in the new output; return whether there was one. Raises NoAnswerError."""
        import time  # noqa: PLC0415  # not needed if the command is skipped

        begin = max(self.matched_up_to, len(self.output) - SEARCH_WINDOW)
        first = None
        for question in self.questions:
            match = question.pattern.search(self.output, begin)
            if match and match.end() > match.start() and (first is None or match.start() < first[0].start()):
                first = (match, question)
        if first is None:
            return False
        match, question = first
        answer = question.answer()
        if answer is None:
            raise NoAnswerError(
                "no response is left for %r; the prompt was: %s"
                % (question.text, self.output[self.matched_up_to : match.end()].decode("utf-8", "replace"))
            )
        self.matched_up_to = match.end()
        time.sleep(ANSWER_DELAY)
        os.write(self.master, answer)
        return True

    def close(self):
        """Kill the program and its children if it is still running."""
        import signal  # noqa: PLC0415  # not needed if the command is skipped

        if self.child.poll() is None:
            try:
                os.killpg(self.child.pid, signal.SIGKILL)
            except OSError:
                pass
            self.child.wait()
        os.close(self.master)


def switch_echo_off(terminal):
    """Turn the terminal's echo off."""
    import termios  # noqa: PLC0415  # not needed if the command is skipped

    settings = termios.tcgetattr(terminal)
    settings[3] &= ~termios.ECHO
    termios.tcsetattr(terminal, termios.TCSANOW, settings)


def set_controlling_terminal():
    """Make stdin the controlling terminal of the child, because programs ask for passwords on /dev/tty."""
    import fcntl  # noqa: PLC0415  # needed only in the child process
    import termios  # noqa: PLC0415

    fcntl.ioctl(0, termios.TIOCSCTTY, 0)


def read_timeout(module):
    """Return the `timeout` option in seconds, or None for no limit."""
    value = module.args["timeout"]
    if value is None or str(value).lower() in ("none", "null"):
        return None
    try:
        return int(value)
    except (TypeError, ValueError):
        return module.fail("timeout must be a number of seconds, not %r" % (value,))


def read_questions(module):
    """Return a `Question` for each entry of the `responses` option."""
    questions = []
    for pattern, answers in module.args["responses"].items():
        try:
            questions.append(Question(str(pattern), answers))
        except re.error as error:
            module.fail("the pattern %r is not a valid regular expression: %s" % (pattern, error))
    return questions


def run(module):
    """Run the command and answer its prompts."""
    args = module.args
    line = args["command"]
    if not line.strip():
        module.fail("no command was given", rc=256)
    questions = read_questions(module)
    timeout = read_timeout(module)
    if args["chdir"] is not None:
        try:
            os.chdir(os.path.abspath(args["chdir"]))  # as text, as in ansible-core
        except OSError as error:
            text = "cannot change to the directory %s: %s" % (args["chdir"], error.strerror or error)
            module.fail(text, lacks=missing_path(error, args["chdir"]))
    reason = commands.reason_to_skip(args)
    if reason:
        return {"changed": False, "cmd": line, "stdout": "skipped, since %s %s" % reason, "rc": 0}
    start = dt.datetime.now()  # noqa: DTZ005  # results show the host's local time
    try:
        dialogue = Dialogue(shlex.split(line), questions, args["echo"])
    except (OSError, ValueError) as error:
        module.fail("cannot run %s: %s" % (line, getattr(error, "strerror", None) or error))
    try:
        in_time = dialogue.answer_until_exit(timeout)
    except NoAnswerError as error:
        module.fail(str(error))
    finally:
        dialogue.close()
    end = dt.datetime.now()  # noqa: DTZ005  # results show the host's local time
    text = dialogue.output.decode("utf-8", "backslashreplace").rstrip("\r\n")
    result = {"changed": True, "cmd": line, "stdout": text}
    result.update(start=str(start), end=str(end), delta=str(end - start))
    if not in_time:
        module.fail("no matching prompt appeared within %s seconds" % timeout, **result)
    result["rc"] = dialogue.child.returncode
    if result["rc"] != 0:
        module.fail("%s. Its status was %d." % (phrases.NON_ZERO, result["rc"]), **result)
    return result


if __name__ == "__main__":
    from pyplay.remote.module_utils.module import main

    main(run, OPTIONS)
