"""Optimizations ("tricks") that shorten pyplay's start-up, mostly by making imports cheaper.

Everything works without them, and `switch` turns them off. Each trick's docstring states how much time it saves in W1,
the standard benchmark playbook that docs/performance.md describes.
"""
