"""uri against a real server: the request that it sends, and what it reports of the response."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest
from web import plain_web

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    from tests.modules.conftest import RunModule


@pytest.fixture(scope="module")
def address() -> Iterator[str]:
    """Run the web server, and yield its address."""
    with plain_web() as served:
        yield served


def test_cookies_are_reported(module: RunModule, address: str) -> None:
    result = module("uri", url=f"{address}/named")
    assert (result["cookies"], result["cookies_string"]) == ({"a": "1"}, "a=1")
    assert (result["set_cookie"], result["x_many"]) == ("a=1; Path=/", "x y")
    bare = module("uri", url=f"{address}/list")
    assert (bare["cookies"], bare["cookies_string"], bare["json"]) == ({}, "", [1, None])


def test_a_redirect_loop_fails_with_its_status(module: RunModule, address: str) -> None:
    result = module("uri", url=f"{address}/round")
    assert (result["failed"], result["status"]) == (True, 302)


def test_a_redirect_that_is_not_followed_gives_the_full_address(module: RunModule, address: str) -> None:
    result = module("uri", url=f"{address}/kept", follow_redirects="none", status_code=[307])
    assert (result["location"], result["status"], result["body"]) == (f"{address}/echo", 307, "")
    assert "cookies" not in result


def test_compressed_responses_are_not_requested(module: RunModule, address: str) -> None:
    assert module("uri", url=f"{address}/echo")["json"]["headers"]["Accept-Encoding"] == "identity"
    assert module("uri", url=f"{address}/packed", return_content=True)["content"] == "unpacked text"


def test_an_existing_file_is_downloaded_only_if_it_changed(module: RunModule, address: str, tmp_path: Path) -> None:
    kept = tmp_path / "kept"
    options = {"url": f"{address}/same", "dest": kept, "status_code": [200, 304]}
    assert module("uri", **options)["changed"] is True
    text = kept.read_bytes()
    again = module("uri", **options)
    assert (again["changed"], again["status"], kept.read_bytes()) == (False, 304, text)
    assert module("uri", mode="0600", **options)["changed"] is True
    assert module("uri", force=True, **options)["status"] == 200


@pytest.mark.long
def test_a_server_cannot_fill_the_memory_or_set_the_status(module: RunModule, address: str) -> None:
    assert "more than 128 MiB" in module("uri", url=f"{address}/endless")["msg"]
    assert module("uri", url=f"{address}/endless-redirect")["url"] == f"{address}/echo"
    result = module("uri", url=f"{address}/status-headers")
    assert not result.get("unreachable")
    assert not result.get("failed")


@pytest.mark.long
@pytest.mark.full
def test_a_response_that_is_too_large_for_memory_can_be_saved(module: RunModule, address: str, tmp_path: Path) -> None:
    dest = tmp_path / "large"
    assert [module("uri", url=f"{address}/large", dest=dest)["changed"] for _ in range(2)] == [True, True]
    assert [path.stat().st_size for path in tmp_path.glob("*large*")] == [129 << 20]
    dest.unlink()
