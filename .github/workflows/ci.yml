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
    timeout-minutes: 45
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
      - name: Run the component tests
        if: ${{ !cancelled() }}
        run: dotnet test

  run:
    name: Format, analyzers, component tests and journeys
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          dotnet-version: 10.0.x
      # Root installs the programs that the tests need, and creates their network namespaces.
      - name: Run the checks and the tests
        run: sudo --preserve-env env "PATH=$PATH" .ci/run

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
        run: dotnet test --project tests/RocketAspire.AppHost.Long.Tests --explicit only --filter-class '*AspireEnvironmentsTests'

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
        run: dotnet test --project tests/RocketAspire.Scenarios.Long.Tests -e "ROCKETMQ_HOME=$RUNNER_TEMP/rocketmq" --explicit only --filter-method '*are_recorded'
      - name: Compare the results with the recorded ones
        if: ${{ !cancelled() }}
        run: git diff --exit-code -- tests/RocketAspire.Scenarios.Tests/results.md
