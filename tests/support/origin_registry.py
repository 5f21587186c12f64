"""A small registry of providers for tests: discovery, versions, archives, signed checksums."""

from __future__ import annotations

import hashlib
import json
import shutil
import subprocess
from typing import TYPE_CHECKING, Any

import pytest
from provider_zips import packed
from tls_site import Answer

if TYPE_CHECKING:
    from pathlib import Path

    from tls_site import TlsSite


class Signer:
    """A key of gpg's, in a directory of its own."""

    def __init__(self, home: Path, *words: str) -> None:
        if not shutil.which("gpg"):
            pytest.skip("not installed: gpg")
        self._home = home
        home.mkdir(mode=0o700, parents=True)
        made = ["--quick-generate-key", "Author <author@example.com>", "rsa2048", "sign", *(words or ("never",))]
        self.gpg("--passphrase", "", "--pinentry-mode", "loopback", *made)
        self.armour = self.gpg("--armor", "--export").decode()

    def gpg(self, *words: str, content: bytes = b"") -> bytes:
        command = ["gpg", "--homedir", str(self._home), "--batch", "--no-tty", "--quiet", *words]
        return subprocess.run(command, input=content, check=True, capture_output=True).stdout

    def sign(self, content: bytes) -> bytes:
        return self.gpg("--detach-sign", content=content)

    def close(self) -> None:
        subprocess.run(["gpgconf", "--homedir", str(self._home), "--kill", "all"], check=False, capture_output=True)


class OriginRegistry:
    """Answers at `site` for all host names, for archives of acme/demo and others that are added."""

    def __init__(self, site: TlsSite, signer: Signer) -> None:
        self.site, self._signer = site, signer
        self._versions: dict[str, dict[str, list[str]]] = {}
        site.json("/.well-known/terraform.json", '{"providers.v1": "/v1/providers/", "modules.v1": "/m/"}')

    def add(self, version: str, *platforms: str, name: str = "acme/demo", **changes: Any) -> None:
        """Add a version. `changes` override the metadata of its archives."""
        type_ = name.partition("/")[2]
        files = {f"terraform-provider-{type_}_{version}_{each}.zip": each for each in platforms}
        archives = {file: packed(type_, version, platform) for file, platform in files.items()}
        sums = "".join(f"{hashlib.sha256(content).hexdigest()}  {file}\n" for file, content in archives.items())
        at = f"/files/{type_}_{version}"
        self.site.answers[f"{at}_SHA256SUMS"] = Answer(sums.encode())
        self.site.answers[f"{at}_SHA256SUMS.sig"] = Answer(self._signer.sign(sums.encode()))
        for file, platform in files.items():
            self.site.answers[f"/files/{file}"] = Answer(archives[file], headers={"ETag": f'"{file}"'})
            told = {
                "protocols": ["5.0"], "os": platform.partition("_")[0], "arch": platform.partition("_")[2],
                "filename": file, "download_url": f"/files/{file}", "shasums_url": f"{at}_SHA256SUMS",
                "shasums_signature_url": f"{at}_SHA256SUMS.sig", "shasum": hashlib.sha256(archives[file]).hexdigest(),
                "signing_keys": {"gpg_public_keys": [{"key_id": "x", "ascii_armor": self._signer.armour}]}, **changes,
            }  # fmt: skip
            self.site.json(
                f"/v1/providers/{name}/{version}/download/{platform.replace('_', '/', 1)}",
                json.dumps({key: value for key, value in told.items() if value is not None}),
            )
        self._versions.setdefault(name, {})[version] = list(platforms)
        self._tell(name)

    def _tell(self, name: str) -> None:
        versions = [
            {
                "version": version, "protocols": ["5.0"],
                "platforms": [dict(zip(("os", "arch"), each.split("_"), strict=True)) for each in platforms],
            }
            for version, platforms in self._versions[name].items()
        ]  # fmt: skip
        self.site.json(f"/v1/providers/{name}/versions", json.dumps({"versions": versions}))
