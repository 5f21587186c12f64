"""A change that is recovered after a crash notifies its task's handlers."""

import json
import sys

import pytest

# The validator runs within the call, after the intent was written. It kills the apply, and may make the change itself.
VALIDATOR = """import json, os, shutil, sqlite3, sys
if not os.path.exists('killed'):
    open('killed', 'w').close()
    if os.path.exists('arrives'):
        shutil.copy(sys.argv[1], 'conf')
    [(body,)] = sqlite3.connect('.pyplay/ledger.db').execute('SELECT body FROM pyplay_holders').fetchall()
    os.kill(json.loads(body)['pid'], 9)
    sys.exit(1)
"""


@pytest.mark.long
@pytest.mark.parametrize("arrives", [True, False])
def test_a_handler_is_pending_from_the_intent_until_no_change_is_found(pyplay, arrives):
    def apply(*tasks):
        handlers = [{"name": "Reload", "listen": "changed", "command": "touch reloaded"}]
        play = {"hosts": "localhost", "gather_facts": False, "tasks": tasks, "handlers": handlers}
        pyplay.write({"site.yml": json.dumps([play])})
        return pyplay("apply", "site.yml", "--auto-approve").code

    pyplay.write({"validate.py": VALIDATOR} | ({"arrives": ""} if arrives else {}))
    validate = f"'{sys.executable}' validate.py %s"
    assert apply({"copy": {"dest": "conf", "content": "new", "validate": validate}, "notify": "changed"}) != 0
    assert apply() == 0
    assert (pyplay.root / "reloaded").exists() == arrives
