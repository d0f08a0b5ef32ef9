name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

env:
  DOTNET_CLI_TELEMETRY_OPTOUT: 1
  DOTNET_NOLOGO: 1
  ASPIRE_CLI_TELEMETRY_OPTOUT: true
  RocketAspireStrict: true

jobs:
  packages:
    name: Pack and test ${{ github.ref_name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          dotnet-version: 10.0.x
      - name: Check the tag against the version
        run: |
          version=$(dotnet msbuild src/RocketAspire.Client -getProperty:Version)
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but Directory.Build.props has the version $version. Correct one of them."
            exit 1
          fi
          if ! grep -qxF "## $version" CHANGELOG.md; then
            echo "::error::CHANGELOG.md has no section $version. Add it, and move the tag."
            exit 1
          fi
      - name: Pack
        run: dotnet pack src -c Release -o "$RUNNER_TEMP/packages"
      # Root installs the programs that the tests need, and creates their network namespaces.
      - name: Run the checks and the tests, with the long ones of packages and stored data
        run: |
          sudo --preserve-env env "PATH=$PATH" .ci/run
          sudo --preserve-env env "PATH=$PATH" .ci/run --all Packages EarlierReleases
      - name: Attach the packages to a draft release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" "$RUNNER_TEMP"/packages/*.nupkg --draft --verify-tag --notes "See CHANGELOG.md."
