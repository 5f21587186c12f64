"""Pull mode: a machine checks a repository out, and runs a playbook from it on itself."""
