"""The processes that run tasks: the zygote, the workers it forks, and the pool that feeds them."""
