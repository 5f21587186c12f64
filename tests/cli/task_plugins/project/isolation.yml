- hosts: all
  gather_facts: false
  vars: {nested: {list: [1]}}
  tasks:
    - {snippet: {do: "while task_vars['inventory_hostname'] == 'a': time.sleep(0.01)"}, timeout: 2, ignore_errors: true, register: hung}
    - {snippet: {do: "sys.exit(3)"}, ignore_errors: true, register: left}
    - {snippet: {do: "r = {'a': object()}"}, ignore_errors: true, register: odd}
    - snippet: {do: "os.chdir('/'); print('chatter'); os.system('echo noise'); task_vars['nested']['list'].append(2)"}
    - snippet: {do: "pid = os.fork(); pid and os.waitpid(pid, 0); self.calls.append(1)"}
    - {patcher: , register: patched}
    - {snippet: {do: "import string; value = [os.getcwd(), self.calls, os.getenv('PROFILE'), string.octdigits]"}, register: after}
    - {once: , register: first}
    - assert:
        that:
          - first.host == 'a'
          - (hung is failed) == (inventory_hostname == 'a')
          - "'exit(3)' in left.msg and 'snippet.py' in left.msg and odd is failed"
          - patched.value == [inventory_hostname] * 2
          - after.value == [playbook_dir, [], none, '01234567'] and nested.list == [1]
