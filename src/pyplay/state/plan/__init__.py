"""A plan as data. Nothing here contacts a host. A sub-package imports only those below it.

file       saved plans
render     a plan as JSON, text and Markdown
snapshot   what a plan read on the controller, for its apply
model      the data and the facts about tasks that plans, applies and removals share
"""
