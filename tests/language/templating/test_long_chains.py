"""A limit is reported as a limit, and only a cycle as a cycle."""


def test_a_long_chain_of_variables_names_the_limit(bench):
    chain = "".join(f"    v{n}: '{{{{ v{n + 1} }}}}'\n" for n in range(100))
    result = bench.run_all(f"- debug: {{msg: '{{{{ v0 }}}}'}}\n  vars:\n{chain}    v100: end\n")[0]
    assert "a chain of more than 80" in result.result["msg"]
