"""What the commands that plan and apply are made of."""
