"""An address is shown without anything that may be its login."""

import pytest
from ledger_rows import ledger_at

from pyplay.base.addresses import shown_address
from pyplay.ledger.errors import LedgerError


@pytest.mark.parametrize(
    ("address", "shown"),
    [
        ("postgresql://ann:secret@db:5432/shop", "postgresql://db:5432/shop"),
        ("postgresql://ann@shop.iam:se@cret@db/shop?sslmode=require", "postgresql://db/shop"),
        ("postgresql://db:1/shop?user=ci@shop.iam&password=secret", "postgresql://db:1/shop"),
        ("postgresql://db/shop?password=se@cret", "postgresql://db/shop"),
        ("postgresql://ann:se/cret@db/shop", "postgresql://…"),
        ("postgresql://ann:12/cret@db/shop", "postgresql://…"),
        ("postgresql://ann:12?cret@db/shop", "postgresql://…"),
        ("postgresql://ann:se#cret@db/shop", "postgresql://…"),
        ("postgresql://db/shop&password=secret", "postgresql://db/shop"),
        ("postgresql://a:1,[::1]:2/shop", "postgresql://a:1,[::1]:2/shop"),
        ("postgresql:///shop?host=/run&password=secret", "postgresql:///shop"),
        ("https://example.org/roles/app@v1.tar.gz#secret", "https://example.org/roles/app@v1.tar.gz"),
        ("git@example.org:roles/app.git", "git@example.org:roles/app.git"),
    ],
)
def test_only_the_safe_parts_are_shown(address, shown):
    assert shown_address(address) == shown


@pytest.mark.parametrize(
    "rest",
    [
        "127.0.0.1:1/db?user=ci@shop.iam&password=Zq7canary",
        "127.0.0.1:1?user=ci@shop.iam&password=Zq7canary",
        "ann:x@Zq7canary@127.0.0.1:1/db",
        "ann:Zq7canary/x@127.0.0.1:1/db",
    ],
)
def test_the_error_of_a_ledger_has_no_part_of_its_password(rest):
    pytest.importorskip("psycopg", reason="the extra `postgres` is not installed")
    with pytest.raises(LedgerError) as caught:
        ledger_at(f"postgresql://{rest}").scopes()
    assert "Zq7canary" not in str(caught.value.diagnostics)
