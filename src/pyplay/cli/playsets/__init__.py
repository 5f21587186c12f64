"""What the commands `playset` and `rollout` are made of."""
