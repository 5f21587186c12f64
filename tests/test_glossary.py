"""`state` and `ledger` have one vocabulary: a term that a docstring or comment sets in italics is in a glossary."""

import ast
import io
import re
import tokenize
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[1]
ITALIC = re.compile(r"(?<![\w*])\*([A-Za-z][A-Za-z -]*)\*(?![\w*])")
CODE = re.compile(r"`[^`]*`")
FIRST_CELL = re.compile(r"^\| \[?([\w -]+?)[\]|]", re.MULTILINE)


def glossary_words():
    text = "".join((ROOT / "docs" / part / "glossary.md").read_text() for part in ("reference", "internals"))
    return {word.strip().lower() for word in FIRST_CELL.findall(text)}


def prose_of(source):
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant) and isinstance(node.value.value, str):
            yield " ".join(node.value.value.split())
    for token in tokenize.generate_tokens(io.StringIO(source).readline):
        if token.type == tokenize.COMMENT:
            yield token.string


def private_terms(source, words):
    terms = {term.lower() for text in prose_of(source) for term in ITALIC.findall(CODE.sub("", text))}
    return {term for term in terms if words.isdisjoint({term, term.removesuffix("s"), term.replace("ies", "y")})}


@pytest.mark.long
def test_every_term_is_in_a_glossary():
    words = glossary_words()
    packages = "state", "ledger"
    files = [file for package in packages for file in (ROOT / "src/pyplay" / package).rglob("*.py")]
    terms = {str(file.relative_to(ROOT)): private_terms(file.read_text(), words) for file in files}
    assert {file: private for file, private in terms.items() if private} == {}


def test_a_private_term_is_found():
    source = '"""The *claims* of *entries* pass to an *heir*, as in `a*b*c`."""\n# a *gap*\n'
    assert private_terms(source, glossary_words()) == {"heir", "gap"}
