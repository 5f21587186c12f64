"""Finding and loading the plugins of users and collections, and putting them before ours."""
