#!/usr/bin/env bash
# Installs what runs the product as a Windows program (Wine) and as an arm64 program (qemu) on Linux x64, and actionlint, which checks
# the workflow. The runtimes go to artifacts/systems. Wine and qemu change the machine, so the script installs them only as root with
# apt-get. It keeps what is already there, and says what it can't install: the tests that need that part skip.
#
#   .ci/systems.sh
set -uo pipefail
cd "$(dirname "$0")/.." || exit

systems=$PWD/artifacts/systems
windows_runtime=10.0.0
arm64_runtime=10.0.12
openssl=3.6.5
actionlint=1.7.12

if [ "$(uname -sm)" != "Linux x86_64" ]; then
  echo "systems: Wine and qemu are only installed on Linux x64; tests that need them skip"
  exit 0
fi
mkdir -p "$systems"
scratch=$(mktemp -d "$systems/incomplete.XXXXXX") || exit
trap 'rm -rf "$scratch"' EXIT

fail() { echo "$1" >&2; return 1; }

from_debian() {
  if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then fail "$* are only installed as root with apt-get"; return; fi
  export DEBIAN_FRONTEND=noninteractive
  timeout 120 apt-get update -qq && timeout 600 apt-get install -y -qq --no-install-recommends "$@"
}

# from_conda FOLDER PLATFORM PACKAGE...
from_conda() {
  command -v micromamba >/dev/null || { fail "micromamba isn't installed"; return; }
  timeout 300 micromamba create -y -p "$1" --override-channels -c conda-forge --platform "$2" "${@:3}" >/dev/null
}

# Each of the following functions fills the folder $1, which gets its final name only when it is complete.
windows() {
  from_conda "$scratch/windows-packages" win-64 "dotnet-runtime=$windows_runtime" "dotnet-aspnetcore=$windows_runtime" &&
    cp -rL "$scratch/windows-packages/dotnet" "$1/dotnet"
}

# NuGet has no program `dotnet` for arm64. The tests write the name of an assembly into a copy of `apphost` instead.
arm64() {
  local packs=$scratch/packs framework pack shared
  cat >"$scratch/Packs.csproj" <<P
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup><TargetFramework>net10.0</TargetFramework><NuGetAudit>false</NuGetAudit></PropertyGroup>
  <ItemGroup>
    <PackageDownload Include="Microsoft.NETCore.App.Runtime.linux-arm64" Version="[$arm64_runtime]" />
    <PackageDownload Include="Microsoft.AspNetCore.App.Runtime.linux-arm64" Version="[$arm64_runtime]" />
    <PackageDownload Include="Microsoft.NETCore.App.Host.linux-arm64" Version="[$arm64_runtime]" />
  </ItemGroup>
</Project>
P
  timeout 300 dotnet restore "$scratch/Packs.csproj" -v q --packages "$packs" --disable-build-servers \
    -p:ImportDirectoryBuildProps=false -p:ImportDirectoryBuildTargets=false -p:ImportDirectoryPackagesProps=false || return
  for framework in Microsoft.NETCore.App Microsoft.AspNetCore.App; do
    pack=$packs/${framework,,}.runtime.linux-arm64/$arm64_runtime/runtimes/linux-arm64
    shared=$1/dotnet/shared/$framework/$arm64_runtime
    mkdir -p "$shared" && find "$pack" -type f ! -name '*.xml' -exec cp -t "$shared" {} + || return
  done
  mkdir -p "$1/dotnet/host/fxr/$arm64_runtime" "$1/lib" &&
    mv "$1/dotnet/shared/Microsoft.NETCore.App/$arm64_runtime/libhostfxr.so" "$1/dotnet/host/fxr/$arm64_runtime" &&
    cp "$packs/microsoft.netcore.app.host.linux-arm64/$arm64_runtime/runtimes/linux-arm64/native/apphost" "$1" &&
    from_conda "$scratch/openssl" linux-aarch64 --no-deps "openssl=$openssl" &&
    cp -L "$scratch"/openssl/lib/lib{ssl,crypto}.so.3 "$1/lib"
}

lint() {
  from_conda "$scratch/lint-packages" linux-64 "actionlint=$actionlint" && cp -L "$scratch/lint-packages/bin/actionlint" "$1"
}

# lay_out FUNCTION VERSIONS: runs the function unless its folder holds these versions.
lay_out() {
  [ "$(cat "$systems/$1/versions" 2>/dev/null)" != "$2" ] || return 0
  mkdir "$scratch/$1" && "$1" "$scratch/$1" && echo "$2" >"$scratch/$1/versions" &&
    rm -rf "${systems:?}/$1" && mv "$scratch/$1" "$systems/$1"
}

install_wine() {
  { command -v wine && command -v wineserver; } >/dev/null || from_debian wine wine64 || return
  lay_out windows "$windows_runtime"
}

install_qemu() {
  { command -v qemu-aarch64-static >/dev/null && [ -e /usr/aarch64-linux-gnu/lib/libstdc++.so.6 ]; } ||
    from_debian qemu-user-static libc6-arm64-cross libstdc++6-arm64-cross || return
  lay_out arm64 "$arm64_runtime $openssl"
}

# report NAME COMMAND...
report() {
  local reason
  if "${@:2}" >"$scratch/log" 2>&1; then
    echo "systems: $1 is ready"
  else
    reason=$(grep -m 1 -iE 'error|^E: ' "$scratch/log" || tail -n 1 "$scratch/log")
    echo "systems: $1 can't be installed, so tests that need it skip: ${reason:-the installation failed or timed out}"
  fi
}

report "Wine with .NET for Windows" install_wine
report "qemu with .NET for arm64" install_qemu
report actionlint lay_out lint "$actionlint"
