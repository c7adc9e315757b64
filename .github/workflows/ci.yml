name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 3 * * 0'
  workflow_call: # The release workflow runs these jobs first.

permissions:
  contents: read

jobs:
  linux:
    # The parts of .ci/run are independent, so they run in parallel.
    strategy:
      fail-fast: false
      matrix:
        part: [fast, full, integration, systemd, samples, kubernetes, windows]
    runs-on: ubuntu-latest
    timeout-minutes: 150
    env:
      SWARM4J_WEEKLY: ${{ github.event_name == 'schedule' }}
    # The check installs Debian packages, and runs Docker Engines in network namespaces.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git iproute2 openjdk-17-jdk-headless procps unzip
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - if: matrix.part != 'fast' && matrix.part != 'full' && matrix.part != 'systemd' # The other parts install from conda-forge.
        uses: mamba-org/setup-micromamba@v2
      - run: bash .ci/run ${{ matrix.part }}

  jdk-25:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - run: ./mvnw -B -ntp verify

  junit-6:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      # As in a user's project, classes that were compiled against JUnit 5 run with JUnit 6.
      - run: ./mvnw -B -ntp -pl swarm-api/junit -am -DskipTests install
      - run: ./mvnw -B -ntp -pl swarm-api/junit surefire:test -Djunit.version=6.1.3 -DexcludedGroups=integration

  release-check:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends postgresql
      - run: .ci/release-check

  other-systems:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    continue-on-error: true # These jobs have never run. Remove this line once they pass.
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: ./mvnw -B -ntp verify
        shell: bash
