"""What commands that read plays and inventories share: the session, the checks, the run, the screen."""
