import os

from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule({"path": {}, "token": {"no_log": True}})
module.exit_json(stdout=str(os.access(module.params["path"], os.F_OK) and os.access(module.tmpdir, os.W_OK)))
