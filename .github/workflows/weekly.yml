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
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --privileged --init --volume /var/tmp # the lab needs namespaces, and a disk that can carry overlays
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        part: [long, parity, hosts, selinux, tools, modules, collections, benchmarks]
    steps:
      - run: apt-get update && apt-get install -y bzip2 ca-certificates git iproute2 make openssh-server python3-venv
      - uses: actions/checkout@v5
      - uses: mamba-org/setup-micromamba@v2
      - name: Install the Pythons of hosts and of ansible-core where the lab looks for them
        run: |
          for version in 3.6.15 3.7.12 3.8.18 3.9.18 3.10.13 3.11.7 3.12.1 3.13.0; do
            micromamba create -q -y -p "$HOME/.pyenv/versions/$version" -c conda-forge "python=$version"
          done
      - run: .ci/run test-all --seed "$SEED" ${{ matrix.part }}
        env:
          SEED: ${{ inputs.seed || github.run_number }}
