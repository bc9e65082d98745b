name: Test

on:
  push:
    branches: ["**"]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - run: npm ci && npm run lint && npm run build
        working-directory: clients/typescript
      - uses: actions/setup-python@v5
        with:
          python-version: "3.10"
      - run: pip install -e '.[dev]' && ruff format --check && ruff check && mypy
        working-directory: clients/python
      # With CI set, tests fail without the optional tools that only .ci/run installs.
      - run: env -u CI ./gramme test
