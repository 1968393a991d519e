name: Nightly deep tests

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  deep:
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    # As root on Debian, the tests install the servers and tools that they need.
    container:
      image: node:26-bookworm
      options: --init --cap-add=SYS_PTRACE --shm-size=1g
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade tests build the last release.
          fetch-depth: 0
      # The tests install Helm, the Kubernetes control plane and Node.js for Windows with it.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # Each run gets its own range of 100,000 seeds. A rerun repeats them.
      - run: npm run test:deep -- --seed "$((GITHUB_RUN_NUMBER % 9999 * 100000 + 1))" --shard ${{ matrix.shard }}/${{ strategy.job-total }}
