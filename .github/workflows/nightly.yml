name: nightly

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full-suite:
    uses: ./.github/workflows/debian.yml
    with:
      arguments: full
      parts: >-
        ["long-1", "long-2", "long-3", "long-4", "long-5", "long-6", "long-7", "long-8",
        "hosts-1", "hosts-2", "hosts-3", "hosts-4", "selinux"]
