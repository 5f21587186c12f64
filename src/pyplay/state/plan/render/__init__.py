"""Decide what a reader sees of a plan, of drift and of removals: as JSON, text, Markdown and graphs.

Suppose that a plan changes a port in `/etc/app.conf` on 40 hosts, and that web07 gets another port than the rest:

1. `document` turns the plan into JSON without secrets (see `arguments`, `secret_diffs`). Equal hosts form one group.
   Text and Markdown are made from that alone, so they can show no more than it does.
2. `plan_text` has `paragraphs` write a paragraph for each step: the title `~ path /etc/app.conf`, with the diff below
   it. `resource_text` and `lines` supply the words and the lines.
3. Without -v, `quiet_steps`, `file_edits` and `folding` shorten the text. They never hide a removal.
4. `merging` finds that the paragraphs of the two groups differ in one line, and makes one of them.
5. `sections` prints it under `web (40 hosts):`, a name from `host_names`, and marks one line with `only web07`.
6. `markdown` fits the same text into a pull request's comment, and `approval` asks whether to apply it.

`contradictions` says why an apply has stopped, and `pictures` makes graphs. Nothing here affects what an apply does.
"""
