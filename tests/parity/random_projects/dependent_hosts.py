"""Random sites whose hosts depend on each other: three web servers, their load balancer, and state that they share.

Each host is a machine of its own to pyplay, because it has its own connection. All write below the directory `w`.
"""

import json
from random import Random

WEB = ("web1", "web2", "web3")
# A host is down while the file `down.NAME` exists.
NODE = """
    import os, shutil, subprocess
    from ansible.errors import AnsibleConnectionFailure
    from ansible.plugins.connection import ConnectionBase

    DOCUMENTATION = "name: node\\nshort_description: a node\\ndescription: a node\\noptions: {}\\n"

    class Connection(ConnectionBase):
        transport = "node"
        has_pipelining = True

        def _connect(self):
            if os.path.exists(f"down.{self._play_context.remote_addr}"):
                raise AnsibleConnectionFailure("no route to the host")
            return self

        def close(self):
            pass

        def put_file(self, source, dest):
            shutil.copyfile(source, dest)

        fetch_file = put_file

        def exec_command(self, cmd, in_data=None, sudoable=True):
            self._connect()
            done = subprocess.run(cmd, shell=True, input=in_data or b"", capture_output=True)
            return done.returncode, done.stdout, done.stderr
"""
DATABASE = """
    import os
    from ansible.module_utils.basic import AnsibleModule

    module = AnsibleModule({"name": {}}, supports_check_mode=True)
    changed = not os.path.exists(module.params["name"])
    if changed and not module.check_mode:
        open(module.params["name"], "w").close()
    module.exit_json(changed=changed)
"""
PROJECT = {
    "ansible.cfg": "[defaults]\ninventory = hosts\n",
    "connection_plugins/node.py": NODE,
    "library/database.py": DATABASE,
    "hosts": "[web]\nweb1\nweb2\nweb3\n[balancers]\nlb\n[all:vars]\nansible_connection=node\n",
    "group_vars/all.json": json.dumps({"me": "{{ inventory_hostname }}", "w": "{{ playbook_dir }}/w"}),
}
STATE = {
    "w/leader": "web1\n",
    "w/lb.conf": "old\n",
    **{f"w/{host}.conf": "old\n" for host in WEB},
    **{f"w/{host}.pool": "in\n" for host in WEB},
}
READ = {"register": "read", "changed_when": False}
CONFIGURE = {"name": "Configure", "copy": {"dest": "{{ w }}/{{ me }}.conf", "content": "new\n"}, "notify": "Restart"}
RESTART = {"name": "Restart", "shell": "echo restarted >{{ w }}/{{ me }}.service"}


def pool(state, delegate="lb"):
    return {"name": f"Pool {state}", "shell": f"echo {state} >{{{{ w }}}}/{{{{ me }}}}.pool", "delegate_to": delegate}


def _shared_state(rng):
    """Return tasks whose work on one host changes what the next host finds."""
    next_host = "{{ groups.web | reject('eq', me) | first }}"
    hand_over = {"name": "Hand over", "shell": f"echo {next_host} >{{{{ w }}}}/leader"}
    database = "{{ w }}/database"
    return rng.choice(
        [
            [{"command": "cat {{ w }}/leader"} | READ, hand_over | {"when": "read.stdout == me"}],
            [{"slurp": {"src": "{{ w }}/leader"}} | READ, hand_over | {"when": "me in read.content | b64decode"}],
            [{"stat": {"path": database}} | READ, {"command": f"touch {database}", "when": "not read.stat.exists"}],
            [{"command": f"touch {database}", "args": {"creates": database}}],
            [{"copy": {"dest": database, "content": "rows"}}],
            [{"database": {"name": database}}],
        ]
    )


def _balancer(rng):
    """Return the play of the load balancer, and its template."""
    test = rng.choice(["ansible_facts.machine is defined", "port is defined", "configured is defined"])
    first_line = rng.choice(
        ["threads 4\n", "threads {{ cores.stdout }}\n", "{% if cores.stdout | int > 2 %}\nthreads 4\n{% endif %}\n"]
    )
    servers = f"{{% for name in groups.web if hostvars[name].{test} %}}\nserver {{{{ name }}}}\n{{% endfor %}}\n"
    backends = {"name": "Backends", "template": {"src": "lb.j2", "dest": "{{ w }}/lb.conf"}}
    if rng.random() < 0.3:
        backends["when"] = "cores.rc == 0"
    count = {"name": "Count", "shell": "echo $((2 * 2))", "register": "cores", "changed_when": False}
    return {"hosts": "lb", "gather_facts": False, "tasks": [count, backends]}, first_line + servers


def site(seed):
    """Return the files of a random project."""
    rng = Random(seed)
    serial = rng.choice([1, 1, [1, 2], "34%", None])
    # Hosts that run at the same time would race for the shared state.
    tasks = _shared_state(rng) if serial in (1, "34%") else []
    tasks += [CONFIGURE | {"register": "configured"}, {"set_fact": {"port": 80}}]
    if rng.random() < 0.5:
        tasks.append({"copy": {"dest": "{{ w }}/release", "content": "2"}, "run_once": True, "delegate_to": "lb"})
    delegate = rng.choice(["lb", "localhost"])
    block = {"block": [pool("out", delegate), *tasks, {"meta": "flush_handlers"}], "always": [pool("in", delegate)]}
    web = {"hosts": "web", "gather_subset": ["!all", "!min", "platform"], "tasks": [block], "handlers": [RESTART]}
    if serial:
        web["serial"] = serial
    if rng.random() < 0.25:
        web["ignore_unreachable"] = True
    balancer, template = _balancer(rng)
    return PROJECT | STATE | {"site.yml": json.dumps([web, balancer]), "lb.j2": template}
