name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

env:
  DOTNET_CLI_TELEMETRY_OPTOUT: 1
  DOTNET_NOLOGO: 1
  ASPIRE_CLI_TELEMETRY_OPTOUT: true
  RocketAspireStrict: true

jobs:
  readme:
    name: README's commands on ${{ matrix.system }}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-24.04, windows-2025, macos-15]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          dotnet-version: 10.0.x
      - name: Start the AppHost, wait until its cluster is ready, and stop it
        timeout-minutes: 20
        shell: bash
        run: .ci/apphost.sh
      - name: Install the programs that the tests need
        if: ${{ !cancelled() && runner.os == 'Linux' }}
        run: sudo env "PATH=$PATH" .ci/install.sh --checkers
      - name: Run the short and medium tests
        if: ${{ !cancelled() }}
        shell: bash
        run: |
          dotnet test -p:Tests=Medium --max-parallel-test-modules 1 | tee "$RUNNER_TEMP/tests.log"
          [ "$RUNNER_OS" != Linux ] || .ci/skips.sh "$RUNNER_TEMP/tests.log"
      - name: Run the long tests of files, processes and sockets
        if: ${{ !cancelled() }}
        shell: bash
        run: |
          for name in Store Broker Client Hosting Tool Released; do
            dotnet test -p:Tests=Long --project "tests/RocketAspire.$name.Tests" --filter-not-trait Run=Full
          done

  analyzers:
    name: Format and analyzers
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          dotnet-version: 10.0.x
      # The analyzers need the code that the build generates.
      - name: Build
        run: dotnet build
      - name: Check the format and run the analyzers
        run: RunAnalyzers=true dotnet format --no-restore --verify-no-changes

  environments:
    name: Aspire's packages for Docker and Kubernetes
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          dotnet-version: 10.0.x
      - name: Publish and deploy with the manual's snippets
        run: dotnet test -p:Tests=Manual --project tests/RocketAspire.AppHost.Long.Tests --explicit only --filter-class '*AspireEnvironmentsTests'

  apache:
    name: Scenarios on Apache RocketMQ ${{ matrix.release }}
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        release: [4.9.8, 5.3.3, 5.5.0]
    env:
      RELEASE: ${{ matrix.release }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          dotnet-version: 10.0.x
      # The scenarios start the nodes themselves, with their own settings, accounts and certificates.
      - name: Copy the release out of Apache's image
        run: |
          container=$(docker create "apache/rocketmq:$RELEASE")
          docker cp "$container:/home/rocketmq/rocketmq-$RELEASE" "$RUNNER_TEMP/rocketmq"
          docker rm "$container"
      - name: Run the scenarios
        run: dotnet test -p:Tests=Manual --project tests/RocketAspire.Scenarios.Tests -e "ROCKETMQ_HOME=$RUNNER_TEMP/rocketmq" --explicit only --filter-class '*OtherClusterTests'
      - name: Compare the results with the recorded ones
        if: ${{ !cancelled() }}
        run: git diff --exit-code -- tests/RocketAspire.Scenarios.Tests/results.md
