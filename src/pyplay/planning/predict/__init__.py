"""Decide what each task will do to each host, without changing any. Start reading at `making`.

The playbooks run as usual, but each module is only *probed* in check mode. A probe sees the host before all earlier
tasks, so its answer is weighed against the *forecast* of what those will change. Each step answers two questions:

- What is certain? That is its verdict, arguments and calls (`planned_item`), to which the apply holds the host. A value
  that an earlier task may change counts as unknown here, so the plan promises nothing that it cannot know.
- What happens if the host stays as it is now? That is its `expectation`, which decides only what a reader is shown.

The only tasks that really run on a host are those that `read_only_tasks` has evidence for.
"""
