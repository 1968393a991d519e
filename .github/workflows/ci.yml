name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # As root on Debian, the tests install the servers and tools that they need.
    container:
      image: node:26-bookworm
      options: --init --cap-add=SYS_PTRACE --shm-size=1g
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade tests build the last release.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/run

  # The long tests need Linux.
  quick:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: npm test
      - id: pack
        run: npm run pack
        if: ${{ !cancelled() }}
      - name: Run the tarball through edits and kills
        if: ${{ !cancelled() && steps.pack.outcome == 'success' }}
        shell: bash
        run: |
          node test/platforms/create-project.mjs packed/synod-[0-9]*.tgz "$RUNNER_TEMP/project"
          cd "$RUNNER_TEMP/project"
          node scenarios.mjs
