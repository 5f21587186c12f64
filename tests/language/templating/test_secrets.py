"""Vault values: decrypted when used, never evaluated, masked in what is shown."""

from __future__ import annotations

import base64
import json
import shlex
from typing import TYPE_CHECKING, Any
from urllib.parse import quote_plus

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.errors import PlaybookError, TemplateError
from pyplay.base.source.text import Trusted
from pyplay.base.source.vault import Secret, VaultSecret, VaultSecrets, VaultText, encrypt
from pyplay.language.templating.compiler.calls import wrap_function
from pyplay.language.templating.environment import TemplateEnvironment
from pyplay.language.templating.filters.registry import FILTERS
from pyplay.language.templating.secrecy.decoding import encoded_spans
from pyplay.language.templating.secrecy.exact import MAX_SECRETS, ExactSecrets
from pyplay.language.templating.secrecy.forms import MIN_LENGTH, forms_of
from pyplay.language.templating.secrecy.index import SecretIndex, mask_spans
from pyplay.language.templating.secrets import MASK, SecretTexts, SecretWord
from pyplay.language.templating.undefined import Undefined

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.language.templating.templar import Templar

SHOWN: list[Callable[[str], str]] = [
    str,
    json.dumps,
    lambda text: json.dumps({"a": [text]}, ensure_ascii=False),
    lambda text: json.dumps({"msg": json.dumps({"a": text})}),
    repr,
    shlex.quote,
    lambda text: json.dumps(f"echo {shlex.quote(text)}"),
    lambda text: base64.b64encode(text.encode()).decode(),
    lambda text: f"http://x/?k={quote_plus(text)}",
]
SECRET = VaultSecret("default", b"pw")


def sealed(text: str, *, secrets: VaultSecrets | None = None) -> VaultText:
    return VaultText(encrypt(text.encode(), SECRET), None, secrets or VaultSecrets((SECRET,)))


def test_a_vault_value_is_decrypted_when_it_is_used_and_remembered(make_templar: Callable[..., Templar]) -> None:
    environment = TemplateEnvironment(Settings())
    templar = make_templar(environment=environment, v=sealed("deep {{ n }} secret"), other=sealed("not used"))
    assert templar.resolve(Trusted("<{{ v }}>")) == "<deep {{ n }} secret>"
    assert templar.condition(Trusted("v | length == 19"))
    assert "not used" not in list(environment.secrets)
    assert environment.secrets.mask("it is deep {{ n }} secret.") == f"it is {MASK}."


def test_a_secret_can_be_added_in_the_middle_of_a_search() -> None:  # as another thread does
    secrets = ExactSecrets()
    secrets.add("first-secret", is_word=False)
    for _ in secrets.spans("a first-secret"):
        secrets.add("second-secret", is_word=False)
    assert list(secrets.spans("a second-secret")) == [(2, 15)]


def test_only_the_readable_parts_of_binary_data_are_secrets_of_their_own() -> None:
    secrets = SecretTexts()
    secrets.add("\0\1\2\3\n\4\5\6\7\npassword=walnut\0\0")
    assert (len(secrets), secrets.mask("it has password=walnut")) == (2, f"it has {MASK}")


def test_text_of_an_encrypted_file_is_a_template_as_in_any_file(make_templar: Callable[..., Templar]) -> None:
    environment = TemplateEnvironment(Settings())
    templar = make_templar(environment=environment, v=Secret("file {{ n }} secret"), w=Secret("plain secret"))
    assert templar.resolve(Trusted("{{ v }} {{ w }}")) == "file 5 secret plain secret"
    assert {"plain secret", "file 5 secret"} <= set(environment.secrets)


def test_vault_values_in_containers_and_filters(make_templar: Callable[..., Templar]) -> None:
    environment = TemplateEnvironment(Settings())
    templar = make_templar(environment=environment, box={"in": [sealed("hidden")]})
    assert templar.resolve(Trusted("{{ box }}")) == {"in": ["hidden"]}
    assert templar.resolve({"password": sealed("letmein")}) == {"password": "letmein"}
    assert environment.secrets.mask("hidden letmein") == f"{MASK} {MASK}"


def test_a_value_that_cannot_be_opened_is_reported(make_templar: Callable[..., Templar]) -> None:
    wrong = VaultSecrets((VaultSecret("default", b"other"),))
    with pytest.raises(PlaybookError):
        make_templar(v=sealed("x", secrets=wrong)).resolve(Trusted("{{ v }}"))


@pytest.mark.parametrize("secret", ["s3cret", 'quo"te\\d', "zwei\nZeilen da", "schlüssel", "it's"])
@pytest.mark.parametrize("show", SHOWN)
def test_a_secret_is_masked_however_it_is_quoted(secret: str, show: Any) -> None:
    texts = SecretTexts()
    texts.add(secret)
    shown = texts.mask(f"before {show(secret)} after")
    assert MASK in shown
    assert secret not in shown
    assert shown.startswith("before ")


def test_longer_secrets_go_first_and_short_ones_are_left() -> None:
    texts = SecretTexts()
    for text in ("abcd", "abcdef", "1", ""):
        texts.add(text)
    assert texts.mask("abcdef abcd 1") == f"{MASK} {MASK} 1"
    assert list(texts) == ["abcd", "abcdef"]


@pytest.mark.parametrize("expression", ["v", "m.a", "[v] | first", "{'k': v}.k"])
def test_a_value_knows_that_it_was_encrypted_until_new_text_is_made_of_it(
    make_templar: Callable[..., Templar], expression: str
) -> None:
    one = make_templar(v=sealed("open"), m={"a": sealed("open")})
    dumped = "{{ {'x': EXPRESSION} | to_nice_yaml(vault_behavior='WORD') }}".replace("EXPRESSION", expression)
    assert one.resolve(Trusted(dumped.replace("WORD", "decrypt"))) == "x: open\n"
    assert one.resolve(Trusted(dumped.replace("WORD", "redact"))) == "x: <redacted>\n"
    assert one.resolve(Trusted(dumped.replace("WORD", "keep_encrypted"))).startswith("x: !vault |\n    $ANSIBLE_VAULT;")
    with pytest.raises(TemplateError, match="dump a vaulted value"):
        one.resolve(Trusted(dumped.replace("WORD", "fail")))
    with pytest.raises(TemplateError, match="vault_behavior must be one of"):
        one.resolve(Trusted(dumped.replace("WORD", "other")))
    stored = one.with_vars({"stored": one.resolve(Trusted(f"{{{{ {expression} }}}}"))})
    assert stored.resolve(Trusted("{{ [stored, stored is vault_encrypted] }}")) == ["open", True]
    assert one.resolve(Trusted(f"{{{{ {expression} is vault_encrypted }}}}")) is True
    assert one.resolve(Trusted(f"{{{{ ({expression} ~ '') is vault_encrypted }}}}")) is False


@settings(max_examples=40)
@given(st.lists(st.text("abAB '\"\\", min_size=4, max_size=9), min_size=1, max_size=8), st.integers(0, 8))
@example(["A \\A", "A AA"], 0)
@example(["A AA", "A \\A"], 0)
def test_secrets_are_masked_whenever_they_became_known(added: list[str], shown_after: int) -> None:
    """It does not matter whether a text was shown before the other secrets became known: all are masked."""
    texts = SecretTexts()
    for number, text in enumerate(added):
        if number == shown_after:
            texts.mask("before")
        texts.add(text)
    for text in added:
        if len(text.strip()) >= MIN_LENGTH:
            assert texts.mask(f"<{text.strip()}>") == f"<{MASK}>"


def test_a_derived_part_of_a_secret_does_not_keep_the_whole_from_being_masked() -> None:
    texts = SecretTexts()
    texts.add("wombat-bilby")
    texts.mask("")
    texts.derive(["wombat-bilby"], ["wombat", "bilby", "bi"])
    assert texts.mask("wombat-bilby wombat bilby bi") == f"{MASK} {MASK} {MASK} bi"


def test_a_value_not_derived_from_a_secret_is_not_masked() -> None:
    texts = SecretTexts()
    texts.add("wombat")
    texts.derive(["admin:wombat"], ["admin", "wombat"])
    texts.derive(["plain"], ["PLAIN"])
    texts.derive(["admin:wombat"], "YWRtaW46d29tYmF0")
    assert list(texts) == ["wombat", "YWRtaW46d29tYmF0"]


def test_any_number_of_derived_values_is_remembered() -> None:
    texts = SecretTexts()
    texts.add("wombat")
    made = [f"made-{number:05}" + 'x"' * max(number - MAX_SECRETS, 0) for number in range(MAX_SECRETS + 50)]
    for text in made:
        texts.derive(["wombat"], text)
    texts.derive([f"<{made[-1]}>"], "made of the last")
    texts.add(SecretWord("8443"))
    for text in (*made[MAX_SECRETS:], json.dumps(made[-1])[1:-1], "made of the last", "8443"):
        assert texts.mask(f"made-<{text}> 184433") == f"made-<{MASK}> 184433"
        assert texts.occur_in([text])


@pytest.mark.long
@pytest.mark.parametrize("between", ["','", "\\n"], ids=["values", "lines"])
def test_no_number_of_derived_values_fails_a_template(make_templar: Callable[..., Templar], between: str) -> None:
    many = between.join(f"v{number:05}\\u0041" for number in range(20_500))
    environment = TemplateEnvironment(Settings(), filters=FILTERS)
    one = make_templar(environment=environment, secret=sealed("wombat"), said=f"['{many}', 'wombat']".replace("'", '"'))
    assert one.resolve(Trusted("{{ [secret, said | from_json] }}"))[1][-2].endswith("v20499A")
    assert environment.secrets.mask("v00000A v20499A public") == f"{MASK} {MASK} public"


def test_the_public_lines_around_a_replaced_secret_stay_public() -> None:
    texts = SecretTexts()
    texts.add("wombat")
    texts.derive(["deny one\nallow wombat\ndeny two"], "deny one\nallow WOMBAT\ndeny two")
    assert list(texts) == ["wombat", "allow WOMBAT"]


@pytest.mark.long
@given(st.text("ab '\"\\/+%\t\x1b\xa0é€😀", min_size=2, max_size=50))
def test_one_of_very_many_secrets_is_found_in_all_its_forms(middle: str) -> None:
    index, secret = SecretIndex(), f"x{middle}y"
    index.add(secret, is_word=False)
    for form in {show(secret) for show in SHOWN} | {form for form in forms_of(secret) if form[0] + form[-1] == "xy"}:
        text = f"<\\n %20 {form}>"
        masked = mask_spans(text, sorted((*index.spans(text), *encoded_spans(text, index.spans))))
        assert masked.count(MASK) == 1, form
        assert masked.startswith("<\\n %20 ")
        assert masked.endswith(">")
        assert "y" not in masked


@pytest.mark.parametrize("order", ["ab.", "a.b", "b.a", ".ab"])
def test_a_secret_that_overlaps_another_uncovers_none_of_it(order: str) -> None:
    texts, added = SecretTexts(), {"a": "token is Z", "b": "Zwombat"}
    for step in order:
        texts.add(added[step]) if step in added else texts.mask("compiles the pattern")
    assert texts.mask("the token is Zwombat.") == f"the {MASK}."
    texts.derive(["token is Zwombat"], ["wombat"])
    assert texts.mask("wombat") == MASK


@pytest.mark.long
def test_a_very_long_secret_is_masked_whole() -> None:
    texts, secret = SecretTexts(), "-".join(map(str, range(100_000)))
    texts.add(secret)
    assert texts.mask(f"<{secret}>") == f"<{MASK}>"


def test_a_line_of_a_large_secret_is_masked_although_it_is_not_listed() -> None:
    texts, lines = SecretTexts(), [f'{number * 7919} is "one" of the lines in a long list' for number in range(5000)]
    texts.add("\n".join(lines))
    assert len(texts) == 1
    assert texts.mask(f"<{lines[17]}> {json.dumps(lines[4000])}") == f'<{MASK}> "{MASK}"'


def test_an_unchanged_secret_does_not_excuse_one_that_a_filter_changes() -> None:
    texts = SecretTexts()
    texts.add("wombat")
    texts.add("BILBY")
    texts.derive(["wombat BILBY"], "wombat bilby")
    assert texts.mask("wombat bilby") == MASK


@pytest.mark.long
def test_many_parts_of_an_output_with_a_secret_are_not_secrets() -> None:
    texts = SecretTexts()
    texts.add("wombat-bilby")
    output = "-".join(map(str, range(10_000, 200_000))) + "-wombat-bilby"
    texts.derive([output], output.split("-"))
    assert list(texts) == ["wombat-bilby", "wombat", "bilby"]


@pytest.mark.parametrize("others", [[], [Undefined(name="missing")]], ids=["alone", "beside an undefined value"])
def test_what_a_plugin_filter_makes_of_a_secret_is_masked(others: list[Any]) -> None:
    texts = SecretTexts()
    texts.add("wombat")
    mirror = wrap_function("filter", "mirror", lambda _, words: words[0][::-1], texts)
    assert texts.mask(mirror("", words=["public", *others])) == "cilbup"
    assert texts.mask(mirror("", words=["wombat", *others])) == MASK


@pytest.mark.parametrize(
    "expression",
    [
        "'%.8s' % v",
        "'%s %.8s' % ('a', v)",
        "'%(key).8s' % held",
        "'%.8s' | format(v)",
        "'%(key).8s' | format(key=v)",
        "'{:.8}'.format(v)",
        "'{key:.8}'.format(key=v)",
        "'{key:.8}'.format_map(held)",
        "'{0[key]:.8}'.format(held)",
        "'%.8s' % ('a' ~ v)",
        "'%.8s' % ('a' + v)",
        "(v * 2)[3:20]",
        "v | list + ['!']",
        "v | list * 2",
        "v.encode().hex()",
        "v.encode()[:8].decode()",
        "v | basename",
        "v | dirname",
    ],
)
def test_text_derived_by_operators_and_formatting_is_masked(
    make_templar: Callable[..., Templar], expression: str
) -> None:
    environment, secret = TemplateEnvironment(Settings(), filters=FILTERS), sealed("wombat/bilby-quokka")
    environment.secrets.expects_short = True
    templar = make_templar(environment=environment, v=secret, held={"key": secret})
    assert environment.secrets.mask(str(templar.resolve(Trusted("{{ " + expression + " }}")))) == MASK


@pytest.mark.parametrize(
    "template",
    [
        "{{ '%s:%s' % ('admin', v) }}",
        "{{ '%s:%s' | format('admin', v) }}",
        "{{ 'admin:' + v }}",
        "{% for each in [1] %}{% set own = v %}{{ 'ADMIN:'.lower() }}{{ own }}{% endfor %}",
    ],
)
def test_public_text_beside_a_whole_secret_stays_visible(make_templar: Callable[..., Templar], template: str) -> None:
    environment = TemplateEnvironment(Settings())
    environment.secrets.expects_short = True
    templar = make_templar(environment=environment, v=sealed("wombat"))
    assert environment.secrets.mask(templar.resolve(Trusted(template))) == f"admin:{MASK}"


@pytest.mark.parametrize("shift", range(4))
def test_one_of_many_secrets_is_found_anywhere_in_a_long_text(shift: int) -> None:
    secrets = SecretTexts()
    for secret in (*(f"{number}-secret" for number in range(150)), "€é😀\udcff"):
        secrets.add(secret)
    filler = " ?é??" * 1000 + " " * shift
    assert secrets.mask(f"7-secret{filler}€é😀\udcff") == f"{MASK}{filler}{MASK}"
