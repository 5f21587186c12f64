"""`pyplay doctor`: what stands between a project and running it with pyplay, found without contacting a host."""
