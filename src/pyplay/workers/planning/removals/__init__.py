"""Having a host remove recorded resources, or put them back."""
