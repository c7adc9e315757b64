name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 3 * * 0'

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
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - if: matrix.part != 'fast' && matrix.part != 'full' && matrix.part != 'systemd' # The other parts install from conda-forge.
        uses: mamba-org/setup-micromamba@v2
      - run: bash .ci/run ${{ matrix.part }}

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
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: ./mvnw -B -ntp verify
        shell: bash
