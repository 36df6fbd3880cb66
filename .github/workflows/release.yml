name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v4
      # For the test that reads an export with Spark.
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      # For the test that fetches metrics. It starts a Prometheus of its own.
      - run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends prometheus
      # The long tests also build, install and run the packages.
      - run: cargo xtask test --long --locked
      - run: >
          cargo package --locked --workspace --exclude xtask --exclude nats-hindsight-tests
          --exclude nats-hindsight-testkit --exclude nats-hindsight-shared-features

  build:
    strategy:
      matrix:
        os: [ubuntu-22.04, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
      - if: runner.os != 'Windows'
        run: cargo xtask dist
      - if: runner.os == 'Linux'
        run: cargo xtask dist --query
      # The tasks of the workspace share code with the tests, which need Unix.
      - if: runner.os == 'Windows'
        run: |
          cargo build --locked --profile dist --package nats-hindsight
          name="nats-hindsight-${GITHUB_REF_NAME#v}-x86_64-windows"
          mkdir -p target/packages
          7z a "target/packages/$name.zip" ./target/dist/hindsight.exe LICENSE CHANGELOG.md
          cd target/packages
          sha256sum "$name.zip" > "$name.sha256"
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.os }}
          path: target/packages

  publish:
    needs: [test, build]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          path: packages
          merge-multiple: true
      - run: gh release create "$GITHUB_REF_NAME" --draft --repo "$GITHUB_REPOSITORY" packages/*
        env:
          GH_TOKEN: ${{ github.token }}
