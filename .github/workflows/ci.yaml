name: CI

on:
  pull_request:
  push:
    branches: [main]
    tags: ['v*']
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  # Together, check and test run what .ci/run runs, and the quick tests on each supported Node.
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: npm run check

  test:
    needs: check
    name: ${{ matrix.command }} on Node ${{ matrix.node }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        node: [26]
        command:
          - npm run test:elsewhere
          - npm run test:long -- --shard 1/3
          - npm run test:long -- --shard 2/3
          - npm run test:long -- --shard 3/3
        include:
          - node: 20
            command: npm test
          - node: 22
            command: npm test
          - node: 24
            command: npm test
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: ${{ matrix.node }}
      - uses: mamba-org/setup-micromamba@v2
      - run: ${{ matrix.command }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs-${{ strategy.job-index }}
          path: .artifacts/tests
          include-hidden-files: true

  # The rest of test:release, without the cluster test, which has only been run with cgroup v1, which hosted runners do not have.
  versions:
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        step: [release, layouts, versions, newest]
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
      - run: npm test -- ${{ matrix.step }}

  publish:
    if: startsWith(github.ref, 'refs/tags/v')
    needs: [test, versions]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: npm
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v4
      # Its npm supports trusted publishing, so no token has to be stored.
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: npm run release
