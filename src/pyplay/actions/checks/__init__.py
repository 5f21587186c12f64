"""What is checked in plays before any host is touched."""
