"""Versions and ranges are read as `ansible-galaxy` reads them."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING

import pytest
from tls_site import TlsSite, certificate, serving

from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.galaxy import GalaxyServer
from pyplay.galaxy.names import ContentAddress
from pyplay.galaxy.network.web import HttpWeb
from pyplay.galaxy.versions import Range

if TYPE_CHECKING:
    from pathlib import Path


@pytest.mark.parametrize("text", ["==*", ">=*", ">=1.02.0", "1.2.0.1", ">=1.2.0rc1", ">=1.2-rc1", ">=1.2.0.", "=1.2"])
def test_a_loosely_written_range_holds_its_version(text: str) -> None:
    assert "1.2.0" in Range(text)
    assert ("1.1.0" in Range(text)) is text.endswith("*")


@pytest.mark.long
def test_every_role_has_the_version_master(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    pair, address = certificate(tmp_path, "localhost"), ContentAddress("galaxy.test", "acme", "web")
    monkeypatch.setenv("SSL_CERT_FILE", str(pair[0]))
    role = {"id": 1, "name": "web", "github_user": "acme", "github_repo": "web", "github_branch": "main"}
    with serving(TlsSite(*pair)) as site:
        site.json("/api/", '{"available_versions": {"v1": "v1/"}}')
        site.json("/api/v1/roles/?owner__username=acme&name=web", json.dumps({"results": [role]}))
        site.json("/api/v1/roles/1/versions/?page_size=50", '{"results": [{"name": "1.0.0"}]}')
        server = GalaxyServer(site.base, HttpWeb(5))
        assert server.role(address, "master").url == "https://github.com/acme/web/archive/master.tar.gz"
        with pytest.raises(ContentError, match="has no version other"):
            server.role(address, "other")
