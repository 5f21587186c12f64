# Runs `.ci/run ARGUMENTS PART` for each part, side by side.
name: debian

on:
  workflow_call:
    inputs:
      parts:
        description: The stages, as a JSON list
        type: string
        required: true
      arguments:
        type: string
        default: ""
      suite:
        description: The Debian release of the lab's hosts and of the bare machine
        type: string
        default: bookworm

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --privileged --init --volume /var/tmp # the lab needs namespaces, and a disk that can carry overlays
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(inputs.parts) }}
    steps:
      - run: apt-get update && apt-get install -y bzip2 ca-certificates git iproute2 make openssh-server python3-venv
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # a search installs the last release from git
      - uses: mamba-org/setup-micromamba@v2
      - name: Install the Pythons of hosts where the lab looks for them
        run: |
          for version in 2.7.15 3.6.15 3.7.12 3.8.18 3.9.18 3.10.13 3.11.7 3.12.1 3.13.0; do
            micromamba create -q -y -p "$HOME/.pyenv/versions/$version" -c conda-forge "python=$version"
          done
      - run: |
          git config --global --add safe.directory '*' # the checkout belongs to the runner's user
          read -ra words <<<"$WORDS"
          .ci/run "${words[@]}"
        shell: bash
        env:
          WORDS: ${{ inputs.arguments }} ${{ matrix.part }}
          LAB_SUITE: ${{ inputs.suite }}
