"""`pyplay explain`: where a variable's value comes from, worked out without contacting a host or running a lookup."""
