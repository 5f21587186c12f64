site_name: pyplay
site_description: An agentless configuration manager that runs Ansible's playbooks
strict: true
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
use_directory_urls: false  # so that site/index.html works without a server
hooks: [docs/hooks.py]
exclude_docs: |
  /hooks.py
  __pycache__/
theme:
  name: material
  font: false
  features: [navigation.tabs, navigation.sections, navigation.footer, content.code.copy]
markdown_extensions:
  - pymdownx.superfences
  - toc: {permalink: true}
nav:
  - Home: index.md
  - Concepts: concepts.md
  - Tutorial: tutorial/index.md
  - Guides:
      - Migrate a project:
          - guides/coming-from-ansible.md
          - guides/tools.md
          - guides/install.md
          - guides/mirror.md
      - Run playbooks:
          - guides/blocks.md
          - guides/console.md
          - guides/pull.md
          - guides/resume.md
          - guides/mixed-fleet.md
          - guides/network.md
      - Review changes:
          - guides/plan.md
          - guides/pull-requests.md
          - guides/lifecycle.md
          - guides/terraform.md
      - Track and revert changes:
          - guides/status.md
          - guides/history.md
          - guides/ledger.md
          - guides/removing.md
          - guides/unmanaged-changes.md
          - guides/observed-files.md
          - guides/rolling.md
      - Work at scale:
          - guides/graph.md
          - guides/playsets.md
          - guides/cluster.md
      - Debug and extend:
          - guides/trouble.md
          - guides/explain.md
          - guides/modules-guide.md
  - Reference:
      - reference/command-line.md
      - reference/settings.md
      - reference/glossary.md
      - reference/diagnostics.md
      - reference/stored-files.md
      - reference/python-api.md
      - reference/differences.md
      - reference/old-projects.md
      - reference/modules.md
      - reference/variables-and-templates.md
      - reference/facts.md
      - reference/output.md
      - reference/connections.md
      - reference/tested-hosts.md
      - reference/hand-over.md
      - reference/network.md
      - reference/cluster.md
      - reference/plugins.md
      - reference/plugin-compatibility.md
      - reference/resume.md
      - reference/resources.md
      - reference/rollback.md
      - reference/removals.md
      - reference/lifecycle.md
      - reference/ledger.md
      - reference/plans.md
      - reference/lockouts.md
      - reference/plan-format.md
      - reference/history.md
      - reference/status.md
      - reference/playset-file.md
      - reference/rollouts.md
      - reference/graph.md
      - reference/install.md
      - reference/mirror.md
      - reference/limits.md
      - reference/security.md
      - reference/reliability.md
      - reference/compatibility.md
      - reference/performance.md
  - Internals:
      - internals/architecture.md
      - internals/code-paths.md
      - internals/adding.md
      - internals/testing.md
      - internals/evidence.md
      - internals/host-matrices.md
      - internals/minor-differences.md
      - internals/releasing.md
      - internals/glossary.md
      - internals/scheduler.md
      - internals/workers.md
      - internals/runner.md
      - internals/templating.md
      - internals/plans.md
      - internals/ledger.md
      - internals/removals.md
      - internals/resources.md
      - internals/history.md
      - internals/plugins.md
      - internals/output.md
      - internals/cluster.md
      - internals/reliability.md
      - internals/ssh-options.md
      - internals/hand-over.md
      - internals/mirror-protocol.md
      - internals/defences.md
      - internals/optimizations.md
      - internals/assumptions.md
