# Passes under ansible-core, too.
- hosts: all
  gather_facts: false
  vars: {ansible_async_dir: "{{ work }}/jobs", two: "{{ 1 + 1 }}", nested: {list: [1]}}
  module_defaults: {group/acme.tools.all: {word: hi}}
  roles: [r]
  tasks:
    - name: Values
      snippet: {do: "{{ item[0] }}"}
      register: r
      failed_when: r.value != item[1]
      loop: !unsafe
        - ["value = [task_vars['two'][:2], t.template(task_vars['two']), t.template('{{ 1 }}')]", ["{{", 2, "{{ 1 }}"]]
        - ["value = t.template(trusted('a<< two }}'), overrides={'variable_start_string': '<<'})", a2]
        - ["v = copy.deepcopy(task_vars); v['two'] = 3; t.available_variables = v; value = t.template(trusted('{{ two }}'))", 3]
        - ["value = [t.evaluate_conditional(trusted('two == 2')), t.resolve_variable_expression('nested.list')]", [true, [1]]]
        - ["value = t.environment.variable_end_string", "}}"]
        - ["try: t.template(trusted('{{ no }}'))\nexcept AnsibleUndefinedVariable: value = 1", 1]
        - ["try: self._find_needle('files', 'no')\nexcept AnsibleFileNotFound: value = 1", 1]
        - ["try: module('no_such_module')\nexcept AnsibleError: value = 1", 1]
        - ["value = [self._task.get_name(), self._task.async_val, self._play_context.check_mode]", [Values, 0, false]]
        - ["value = 'group_names' in task_vars['hostvars'][task_vars['inventory_hostname']]", true]
        - ["value = module('command', _raw_params='echo a')['stdout_lines']", [a]]
        - ["self._task.environment.append({'A': 'b'}); value = module('command', argv=['printenv', 'A'])['stdout']", b]
        - ["value = self._execute_module('ping', {'x': 1}, task_vars=task_vars, ignore_unknown_opts=True)['ping']", pong]
        - ["value = self._low_level_execute_command('cat; pwd', in_data=b'a', chdir='/usr')['stdout_lines']", [a/usr]]
        - ["value = self._connection.exec_command('exit 3')[0]", 3]
        - ["value = [self._remote_file_exists('/usr'), self._remote_file_exists('/no')]", [true, false]]
        - ["value = self._remote_expand_user('~root/a')", /root/a]
        - ["value = self._execute_remote_stat('/no', task_vars, False)", {exists: false, checksum: "1"}]
        - ["value = self._get_diff_data('/etc/passwd', 'new', task_vars, None, False)['after']", new]
        - ["self._connection.fetch_file(self._transfer_data(self._make_tmp_path() + 'f', 'x'), 'back'); value = open('back').read()", x]
        - ["value = [self.get_shell_option('async_dir')[-4:], self.get_connection_option('no', 1)]", [jobs, 1]]
        - ["value = action('ansible.builtin.shell', _raw_params='echo a | tr a b')['stdout']", b]
        - ["value = action('snippet', do='value = 7')['value']", 7]
        - ["value = self._shared_loader_obj.lookup_loader.get('items', loader=self._loader, templar=t).run([[1], 2])", [1, 2]]
        - ["value = t.copy_with_new_env(available_variables={'z': 1}).template(trusted('{{ z }} {{ two | d(0) }}'))", 1 0]
        - ["from ansible.template import Templar; value = Templar(variables={'z': 1}).template(trusted('{{ z }}'))", 1]
        - ["from ansible.template import Templar; value = Templar(self._loader, task_vars).evaluate_conditional(trusted('two > 1'))", true]
        - ["value = t.template(self._loader.load(trusted('- a{{ two }}')))", [a2]]
        - ["from ansible.playbook.task import Task; value = [isinstance(self._task, Task), self._task._parent._play.name]", [true, all]]
        - ["from ansible import context; value = [context.CLIARGS['check'], task_vars['ansible_connection'].split('.')[-1]]", [false, local]]
        - ["value = self._shared_loader_obj.lookup_loader.get('template', loader=self._loader, templar=t).run(['page.j2'], dict(task_vars, title='T'))", ["T of a\n"]]
        - ["value = 'pong' in self._low_level_execute_command(self._connection._shell.quote(sys.executable), in_data=self._configure_module('ping', {}, task_vars)[0].b_module_data)['stdout']", true]
        - ["from ansible.config.manager import ensure_type; value = ensure_type('yes', 'bool')", true]

    - name: Exceptions are final, whatever failed_when says
      snippet: {do: "{{ item }}"}
      loop: ["raise AnsibleActionFail('m', result={'a': 1})", "raise AnsibleActionSkip('m')", 1 / 0,
             "self._VALID_ARGS = frozenset('x'); ActionBase.run(self)", "self._supports_check_mode = False; ActionBase.run(self)"]
      check_mode: true
      failed_when: false
      ignore_errors: true
      register: raised
    - {snippet: {do: "raise AnsibleConnectionFailure('m')"}, ignore_unreachable: true, register: lost}
    - {snippet: {do: "r = module('command', _raw_params='echo job')"}, async: 20, poll: 1, register: job}
    - snippet: {do: "self.register_host_variables({'set': 1}, VariableLayer.INCLUDE_VARS); r = {'ansible_facts': {'fact': 2}}"}
    - snippet: {do: "r = action('ansible.builtin.set_fact', two=22)"}
    - snippet: {do: "r = action('ansible.builtin.group_by', key='made')"}
    - {acme.tools.routed: , register: routed}
    - {acme.tools.redirected: , register: redirected}
    - {site: {root: "{{ work }}/www"}, loop: [1, 2], register: site}
    - {stat: {path: "{{ site.results[1].tmp }}"}, register: tmp}
    - {command: "cat {{ work }}/www/index.html {{ work }}/role.html", register: pages}
    - assert:
        that:
          - raised.results | map(attribute='failed', default=false) | list == [true, false, true, true, false]
          - raised.results[0].a == 1 and raised.results[1].msg == 'm' and raised.results[4] is skipped
          - lost is unreachable and job.stdout == 'job'
          - set == 1 and ansible_facts.fact == 2 and two == 22 and 'made' in group_names
          - routed.said == 'routed hi!' and redirected.said == 'redirected hi!'
          - site.results | map(attribute='changed') | list == [true, false] and not tmp.stat.exists
          - pages.stdout_lines == ['Home of ' ~ inventory_hostname, 'Role of ' ~ inventory_hostname]
