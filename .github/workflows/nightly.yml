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
      parts: '["long-1", "long-2", "long-3", "long-4", "hosts-1", "hosts-2", "selinux"]'
