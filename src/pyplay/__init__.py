"""pyplay: an agentless configuration manager that runs Ansible playbooks."""
