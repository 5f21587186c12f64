"""GitHub's secondary rate limit, as its documentation describes it."""

import io

import pytest
from urllib3 import HTTPResponse

from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.network.retries import RetryPolicy
from pyplay.galaxy.network.transport import StatusError

URL = "https://api.example/pulls"
LIMITED = b'{"message": "You have exceeded a secondary rate limit."}'


def waits_and_error(status, body, **headers):
    def request():
        sent = {name.replace("_", "-"): value for name, value in {"X-RateLimit-Remaining": "4200", **headers}.items()}
        raise StatusError(HTTPResponse(io.BytesIO(body), sent, status, preload_content=False))

    waits = []
    with pytest.raises(ContentError) as raised:
        RetryPolicy(waits.append).run(URL, request)
    return waits, raised.value.diagnostics[0].code


@pytest.mark.parametrize("status", [403, 429])
def test_a_secondary_limit_means_a_minute_and_then_longer(status):
    assert waits_and_error(status, LIMITED) == ([60, 120], "busy")
    assert set(waits_and_error(status, LIMITED, Retry_After="7")[0]) == {7}


def test_another_refusal_is_not_retried():
    assert waits_and_error(403, b'{"message": "Resource not accessible"}') == ([], "refused")
