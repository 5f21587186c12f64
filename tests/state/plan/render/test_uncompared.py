"""A plan says which undecided tasks its apply cannot protect."""


def test_only_a_task_whose_files_are_not_recorded_is_marked(pyplay):
    playbook = """
        - hosts: localhost
          gather_facts: false
          tasks:
            - {command: echo name, register: answer}
            - {name: Known, copy: {dest: known, content: x}, when: answer.rc == 0}
            - {name: Unknown, copy: {dest: "{{ answer.stdout }}", content: x}}
    """
    pyplay.write({"site.yml": playbook})
    known, unknown = pyplay("plan", "site.yml").out.split("[Unknown]")
    assert ["apply cannot detect" in text for text in (known, unknown)] == [False, True]
