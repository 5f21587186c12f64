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
  debian-13:
    uses: ./.github/workflows/debian.yml
    with:
      parts: '["hosts", "full hosts-1", "full hosts-2", "full hosts-3", "full hosts-4"]'
      suite: trixie

  debian-13-modules:
    uses: ./.github/workflows/debian.yml
    with:
      arguments: search --seed ${{ inputs.seed || github.run_number }} --minutes 150
      parts: '["lab-modules"]'
      suite: trixie

  debian-13-bare:
    uses: ./.github/workflows/debian.yml
    with:
      parts: '["bare"]'
      suite: trixie

  search:
    uses: ./.github/workflows/debian.yml
    with:
      arguments: search --seed ${{ inputs.seed || github.run_number }} --minutes 150
      parts: '["long", "modules", "hosts", "lab-modules", "release", "collections"]'
