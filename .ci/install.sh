#!/usr/bin/env bash
# Installs what the tests need beside .NET. A test whose program is missing skips and says so.
set -uo pipefail
cd "$(dirname "$0")/.." || exit
export DEBIAN_FRONTEND=noninteractive

# A developer's machine gets no container engine, browser, database, emulator or certificate without being asked.
if [ "${CI:-}" = true ] || [ ! -t 0 ]; then takes_all=true; else takes_all=false; fi

if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
  packages=()
  # Clients of other makers run on Node.js (ali-ons, rocketmq-client-nodejs); shellcheck reads the published scripts.
  command -v npm >/dev/null || packages+=(nodejs npm)
  command -v shellcheck >/dev/null || packages+=(shellcheck)
  if $takes_all; then
    # Tests open the console in a browser, in Chinese too, and CAP and the outbox store their messages in databases.
    command -v chromium-headless-shell >/dev/null || packages+=(chromium-headless-shell fonts-wqy-zenhei)
    ls /usr/lib/postgresql/*/bin/initdb >/dev/null 2>&1 || packages+=(postgresql)
    # Only the programs, without a service that starts.
    command -v mariadb-install-db >/dev/null || packages+=(mariadb-server-core mariadb-client-core)
  fi
  [ ${#packages[@]} = 0 ] || { apt-get update -qq && apt-get install -y -qq --no-install-recommends "${packages[@]}"; }
  # promtool checks the published alert rules. Older releases have it only in the package prometheus, which would start a server.
  if ! command -v promtool >/dev/null; then
    (
      folder=$(mktemp -d) && cd "$folder" || exit
      trap 'rm -rf "$folder"' EXIT
      apt-get update -qq && { apt-get download -qq promtool 2>/dev/null || apt-get download -qq prometheus; } &&
        dpkg-deb -x ./*.deb . && install usr/bin/promtool /usr/local/bin/
    ) || echo "promtool can't be installed"
  fi
fi

$takes_all || exit 0
.ci/podman.sh || echo "containers: Podman can't be installed"
.ci/systems.sh || echo "systems: Wine and qemu can't be installed"
# Only a test of the whole set starts Kubernetes' API server.
if [ "${1:-}" = --all ] && [ ! -x artifacts/kubernetes/bin/kube-apiserver ]; then
  micromamba create -q -y -p "$PWD/artifacts/kubernetes" -c conda-forge kubernetes-server=1.34 kubernetes-client=1.34 etcd ||
    echo "Kubernetes' API server can't be installed"
fi
# The whole set also runs the tutorial in PowerShell.
if [ "${1:-}" = --all ] && ! command -v pwsh >/dev/null; then
  micromamba create -q -y -p "$PWD/artifacts/powershell" -c conda-forge powershell=7.6 || echo "PowerShell can't be installed"
fi
# As on a developer's machine. Without a trusted certificate, Aspire's control plane makes an RSA key at each start of an AppHost.
dotnet dev-certs https --trust --quiet || echo "The developer certificate is trusted only by .NET or not at all"
