"""`pyplay console`: a prompt that runs modules on hosts, over connections that stay open."""
