"""Resources: the things that modules manage, and how they change. Plain runs do not load this package."""
