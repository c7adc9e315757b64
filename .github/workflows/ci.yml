name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 3 * * 0'
  workflow_call: # The release workflow runs these jobs first.
    inputs:
      weekly:
        description: Also runs the exhaustive variants.
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  linux:
    # The parts of .ci/run are independent, so they run in parallel.
    strategy:
      fail-fast: false
      matrix:
        part: [fast, full, integration, spring, jvms, tools, defects, engines, systemd, samples, kubernetes, storage, kernel]
    runs-on: ubuntu-latest
    timeout-minutes: ${{ (github.event_name == 'schedule' || inputs.weekly) && 330 || 150 }} # The weekly variants take hours.
    env:
      SWARM4J_WEEKLY: ${{ github.event_name == 'schedule' || inputs.weekly == true }}
    # The check installs Debian packages, and runs Docker Engines in network namespaces.
    container:
      image: debian:12
      # In a private cgroup namespace, the job's processes occupy the root group, which then cannot delegate memory limits.
      options: --privileged --init --cgroupns=host
      # The engines keep their data in /tmp. The container's own overlay file system cannot hold their writable layers.
      volumes:
        - /tmp
    steps:
      - run: chmod 1777 /tmp
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git iproute2 procps unzip
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - if: matrix.part != 'fast' && matrix.part != 'full' && matrix.part != 'spring' && matrix.part != 'jvms' && matrix.part != 'systemd' # The other parts install from conda-forge.
        uses: mamba-org/setup-micromamba@v3
      - run: bash .ci/run ${{ matrix.part }}
      - name: Keep the test reports
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.part }}
          # These paths leave out the caches of engines and JDKs, which are large and contain links.
          path: |
            swarm-*/**/surefire-reports/
            examples/target/surefire-reports/
            examples/target/full/surefire-reports/
            examples/projects/**/surefire-reports/
            examples/tools/**/surefire-reports/
          if-no-files-found: ignore
          retention-days: 14

  junit-6:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      # As in a user's project, classes that were compiled against JUnit 5 run with JUnit 6.
      - run: ./mvnw -B -ntp -pl swarm-api/junit -am -DskipTests install
      - run: ./mvnw -B -ntp -pl swarm-api/junit surefire:test -Djunit.version=6.1.3 -DexcludedGroups=integration
      - name: Keep the test reports
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: reports-junit-6
          path: '**/surefire-reports/'
          if-no-files-found: ignore
          retention-days: 14

  release-check:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends postgresql
      - run: .ci/release-check

  site:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    container: debian:12
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git mkdocs mkdocs-material npm unzip
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/site "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_SHA"
      - uses: actions/upload-artifact@v7
        with:
          name: site
          path: target/site
          retention-days: 14
