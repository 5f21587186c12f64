"""A secret that one worker has found is known to the others."""


def test_a_secret_that_is_registered_once_is_masked_on_every_host(pyplay):
    playbook = """
        - hosts: all
          gather_facts: false
          tasks:
            - {set_fact: {first: "{{ 'sesame-one' | register_secret }}"}, run_once: true}
            - assert: {that: "first | mask_secrets == '$REDACTED$'"}
            - {set_fact: {second: "{{ 'another-two' | register_secret }}"}, run_once: true}
            - assert: {that: "second | mask_secrets == '$REDACTED$'"}
    """
    pyplay.write({"site.yml": playbook})
    done = pyplay("-i", "a,b,c", "site.yml")
    assert done.code == 0, done
