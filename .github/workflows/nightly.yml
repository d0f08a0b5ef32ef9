name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all:
    name: Long tests with ${{ matrix.engine }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        include:
          - engine: docker
            part: ''
          - engine: podman
            part: Containers
    env:
      PART: ${{ matrix.part }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          dotnet-version: 10.0.x
      - name: Install micromamba, which brings .NET for Windows
        run: |
          conda create -y -q -p "$RUNNER_TEMP/mamba" --override-channels -c conda-forge micromamba
          sudo ln -s "$RUNNER_TEMP/mamba/bin/micromamba" /usr/local/bin/micromamba
      # The tests take the first engine that answers, and only Podman runs pods.
      - name: Stop Docker
        if: ${{ matrix.engine == 'podman' }}
        run: |
          sudo systemctl stop docker.socket docker.service
          sudo iptables --policy FORWARD ACCEPT
      # Root installs the programs that the tests need, and creates their network namespaces.
      - name: Run the tests
        run: sudo --preserve-env env "PATH=$PATH" .ci/run --all ${PART:+"$PART"}
