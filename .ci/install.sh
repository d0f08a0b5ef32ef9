#!/usr/bin/env bash
# Installs what the tests need beside .NET. A test whose program is missing skips and says so, which fails .ci/run in CI.
#
#   .ci/install.sh [--all]
#
#   --all  Also what only the long tests need.
set -uo pipefail
cd "$(dirname "$0")/.." || exit
export DEBIAN_FRONTEND=noninteractive
if [ "${1:-}" = --all ]; then all=true; else all=false; fi

# A developer's machine gets no container engine, browser, database, emulator or certificate without being asked.
[ "${CI:-}" = true ] || [ ! -t 0 ] || exit 0

if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
  packages=()
  command -v busybox >/dev/null || packages+=(busybox-static)
  # Tests open the console in a browser, in Chinese too. Ubuntu has no such package; there they take the machine's Chromium or Chrome.
  command -v chromium-headless-shell >/dev/null || packages+=(chromium-headless-shell)
  [ -d /usr/share/fonts/truetype/wqy ] || packages+=(fonts-wqy-zenhei)
  ls /usr/lib/postgresql/*/bin/initdb >/dev/null 2>&1 || packages+=(postgresql)
  if $all; then
    # Clients of other makers run on Node.js (ali-ons, rocketmq-client-nodejs); shellcheck reads the published scripts.
    command -v npm >/dev/null || packages+=('nodejs npm')
    command -v shellcheck >/dev/null || packages+=(shellcheck)
    # Only the programs, without a service that starts.
    command -v mariadb-install-db >/dev/null || packages+=('mariadb-server-core mariadb-client-core')
    # They link a native program and verify the published units.
    command -v gcc >/dev/null || packages+=('gcc libc6-dev')
    command -v systemd-analyze >/dev/null || packages+=(systemd)
  fi
  [ ${#packages[@]} = 0 ] || apt-get update -qq
  # One call for each program, because apt-get installs nothing when it doesn't know one of the names.
  for names in "${packages[@]}"; do
    # shellcheck disable=SC2086 # A program may have several packages.
    apt-get install -y -qq --no-install-recommends $names || echo "$names can't be installed"
  done
  # promtool checks the published alert rules. Older releases have it only in the package prometheus, which would start a server.
  if $all && ! command -v promtool >/dev/null; then
    (
      folder=$(mktemp -d) && cd "$folder" || exit
      trap 'rm -rf "$folder"' EXIT
      apt-get update -qq && { apt-get download -qq promtool 2>/dev/null || apt-get download -qq prometheus; } &&
        dpkg-deb -x ./*.deb . && install usr/bin/promtool /usr/local/bin/
    ) || echo "promtool can't be installed"
  fi
fi

.ci/podman.sh || echo "containers: Podman can't be installed"
# As on a developer's machine. Without a trusted certificate, Aspire's control plane makes an RSA key at each start of an AppHost.
dotnet dev-certs https --trust --quiet || echo "The developer certificate is trusted only by .NET or not at all"

$all || exit 0
.ci/systems.sh || echo "systems: Wine and qemu can't be installed"
if ! command -v kubectl >/dev/null; then
  micromamba create -q -y -p "$PWD/artifacts/kubectl" -c conda-forge kubernetes-client=1.34 || echo "kubectl can't be installed"
fi
if [ ! -x artifacts/kubernetes/bin/kube-apiserver ]; then
  micromamba create -q -y -p "$PWD/artifacts/kubernetes" -c conda-forge kubernetes-server=1.34 kubernetes-client=1.34 etcd ||
    echo "Kubernetes' API server can't be installed"
fi
# For the tutorial.
if ! command -v pwsh >/dev/null; then
  micromamba create -q -y -p "$PWD/artifacts/powershell" -c conda-forge powershell=7.6 || echo "PowerShell can't be installed"
fi
