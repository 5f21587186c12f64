"""`register` as a mapping: when its names change. Observed with ansible-core 2.22."""


def test_a_task_reads_the_old_value_of_a_name_that_it_registers(bench):
    bench.base["release"] = "one"
    done = bench.run("""
debug: {msg: "{{ release }}-two"}
when: migrated is not defined
failed_when: release != 'one-two'
register: {release: _task.result.msg, migrated: "true"}
""")
    assert (done.failed, done.register_vars) == (False, {"release": "one-two", "migrated": True})
