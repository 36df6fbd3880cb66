name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/nats-hindsight/ci
            ~/.cargo/registry
          key: ci-${{ hashFiles('Cargo.lock', 'query/Cargo.lock', 'rust-toolchain.toml') }}
          restore-keys: ci-
      - run: .ci/run
