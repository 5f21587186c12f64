"""Optimizations ("tricks") that shorten pyplay's start-up, mostly by making imports cheaper.

Everything works without them, and `switch` turns them off. The modules here state their gain for W1, the standard
benchmark playbook that docs/performance.md describes.
"""
