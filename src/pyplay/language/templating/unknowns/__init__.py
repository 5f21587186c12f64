"""Rendering templates whose variables are not known yet. Only plans load this package.

While a plan is made, tasks do not really run, so a registered result may be known only after apply. An `Unknown` (see
`value`) takes its place. Expressions that depend on it produce another `Unknown` instead of failing.
"""
