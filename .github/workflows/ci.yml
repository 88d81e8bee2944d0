name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  ci:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the tests read the earlier releases
      - uses: actions/setup-go@v5
        with:
          go-version: 1.27.x
          check-latest: true
      - uses: actions/setup-java@v4
        with: {distribution: temurin, java-version: 25}
      - uses: actions/setup-node@v4
        with: {node-version: 26}
      - uses: actions/setup-python@v5
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0 # for Chromium's sandbox
      - run: .ci/run

  release-check:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        parts: [test-long, test-race-all, test-sweep, test-previous, test-clients, test-deployment, bench-growth, interop-as2 interop-as4 interop-edi, test-plain platforms big-invoices big-mail]
    env:
      DEBIAN_MIRROR: https://deb.debian.org/debian # for Odoo
      PARTS: ${{ matrix.parts }}
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/setup-go@v5
        with:
          go-version: 1.27.x
          check-latest: true
      - run: sudo apt-get update && sudo apt-get install -y debian-archive-keyring
      - uses: actions/setup-java@v4
        with: {distribution: temurin, java-version: 25}
      - uses: actions/setup-node@v4
        with: {node-version: 26}
      - uses: actions/setup-python@v5
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0 # for Chromium's sandbox
      - run: make release-check

  govulncheck:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version: 1.27.x
          check-latest: true
      - run: make vulncheck
