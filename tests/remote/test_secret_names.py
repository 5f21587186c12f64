"""The tests of secret-looking names go from strict to lenient."""

import pytest

from pyplay.remote.module_utils.secret_names import may_be_secret, may_hold_login, mentions_secret, names_secret

TESTS = (names_secret, mentions_secret, may_hold_login, may_be_secret)
NAMES = (
    "ansible_become_pass X-Api-Key PRIVATE-TOKEN aws_secret_access_key session_key",
    "password_file credstash sshpass_prompt",
    "Authorization Cookie X-JFrog-Art-Api",
    "key Idempotency-Key ANSIBLE_PKCS11_PIN DB_PW",
    "user X-Custom-Header ping",
)


@pytest.mark.parametrize(("first", "name"), [(first, name) for first, row in enumerate(NAMES) for name in row.split()])
def test_a_name_passes_all_tests_from_its_first(first, name):
    assert [test(name) for test in TESTS] == [number >= first for number in range(len(TESTS))]
