name: weekly

on:
  schedule:
    - cron: "17 2 * * 1"
  workflow_dispatch:
    inputs:
      seed:
        description: The seed of an earlier run, to repeat it

permissions:
  contents: read

jobs:
  test-all:
    uses: ./.github/workflows/debian.yml
    with:
      arguments: test-all --seed ${{ inputs.seed || github.run_number }}
      parts: '["long", "parity", "hosts", "selinux", "tools", "modules", "collections", "benchmarks"]'
