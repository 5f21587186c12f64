"""`AnsibleModule.preserved_copy` between file systems."""

import os
import tempfile

import pytest

from pyplay.remote.module_utils import flags

MODULE = """
    from ansible.module_utils.basic import AnsibleModule
    module = AnsibleModule({"src": {}, "dest": {}})
    module.preserved_copy(module.params["src"], module.params["dest"])
    module.exit_json()
"""


def test_a_copy_to_memory_does_not_ask_for_the_flag_of_ext4(pyplay):
    pyplay.write({"library/keep.py": MODULE, "source": "text"})
    if "e" not in flags.letters(flags.read_flags(f"{pyplay.root}/source") or 0) or not os.access("/dev/shm", os.W_OK):
        pytest.skip("it needs ext4 and /dev/shm")
    with tempfile.TemporaryDirectory(dir="/dev/shm") as memory:
        done = pyplay.play(f"- keep: {{src: '{pyplay.root}/source', dest: {memory}}}")
        assert (done.code, os.listdir(memory)) == (0, ["source"]), done.out  # noqa: PTH208  # a string
