"""Actions that run entirely on the controller and never contact a host."""
