"""Decide what each task will do to each host, without changing any. Start reading at `create_plan`.

The playbooks run as usual, but each module is only probed. Suppose that a command is followed by a `copy`, whose file
already has the right content:

1. `create_plan` starts the run, and `planner` observes it. In the workers, `plan_mode` makes each task a
   `planned_task`, which gives each item to `planned_item`.
2. The command is not run. `effects` adds to the forecast that it may change anything. `forecast_log` shares that.
3. `item_probe` runs the `copy` in check mode, and finds nothing to do. But that is the host before the command, so
   `probes` says that the answer is not certain, and `probed_step` makes an unsettled step.
4. If the `copy` had `when: result.rc == 0`, `planned_conditions` could not evaluate that. `undecided_step` would make
   the step instead, and `previewer` would ask the host what it would do now.
5. `expectation` adds that the `copy` is expected to change nothing, so the text of the plan only counts it.
6. `signatures` and `standing_steps` find that the command is as in the last apply. `plan_builder` puts the steps
   together.

So a step says two things. Its verdict, arguments and calls are certain, and the apply checks them. Its expectation
decides only what a reader is shown. A task really runs only if `plan.model.read_only_tasks` allows that,
and `withholding` does not object.
"""
