#!/usr/bin/env bash
# Builds test assemblies as Windows programs and runs them under Wine.
#
#   .ci/wine.sh [--keep FOLDER] [--no-build] [PROJECT...] [-- ARGUMENT...]
#
#   PROJECT        Store, RocketAspire.Store.Tests or the project's folder. Default: each assembly of a component that Wine can run.
#   --keep FOLDER  Keeps the copy, its build and the logs there, so that the next run compiles only what changed.
#   --no-build     Runs what the last run with the same --keep has built.
#   ARGUMENT       Goes to each assembly, as in: -- -class '*ReadTests'
#
# The build uses a copy of the working tree, so other tests can run from the checkout's bin and obj at the same time. The copy is what
# git checks out on Windows: text has CRLF unless .gitattributes says otherwise. Its path and the temporary folder of the tests contain
# spaces and Chinese letters.
set -uo pipefail
# Debian's Wine has no preloader, so a program doesn't start when Linux happens to put its heap at an address that Windows reserves.
if (((0x$(cat /proc/self/personality) & 0x40000) == 0)) && setarch -R true 2>/dev/null; then exec setarch -R "$0" "$@"; fi
root=$(cd "$(dirname "$0")/.." && pwd) || exit
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
# Wine converts file names by the locale.
export LC_ALL=C.UTF-8

# They start Aspire's control plane, and a restore on Linux brings only the one for Linux.
needs_control_plane=(RocketAspire.AppHost.Tests)
# Seconds for one assembly. Wine itself can hang, and then the assembly's own limit doesn't end it.
limit=1800

builds=true keep='' names=() arguments=()
while [ $# != 0 ]; do
  case $1 in
    --keep) keep=${2:?--keep needs a folder} && shift ;;
    --no-build) builds=false ;;
    --) arguments=("${@:2}") && break ;;
    -*) echo "wine.sh has no option $1. Its first lines list the options." >&2 && exit 2 ;;
    *) names+=("$1") ;;
  esac
  shift
done
$builds || [ -n "$keep" ] || { echo "--no-build needs --keep with the folder of an earlier run." >&2 && exit 2; }

cd "$root" || exit
if [ ${#names[@]} = 0 ]; then
  mapfile -t names < <(grep -oE '[A-Za-z.]+\.Tests\.csproj' RocketAspire.sln | sed 's/\.csproj$//' |
    grep -vxF "${needs_control_plane[@]/#/-e}")
  echo "Left out, because they need Aspire's control plane for Windows: ${needs_control_plane[*]}"
fi
projects=()
for name in "${names[@]}"; do
  name=$(basename "$name" .csproj)
  for project in "tests/RocketAspire.$name.Tests" "tests/$name" "samples/$name" "samples/$name.Tests" ''; do
    [[ $project != *.Tests || ! -d $project ]] || break
  done
  [ -n "$project" ] || { echo "Neither tests nor samples has a test project $name." >&2 && exit 2; }
  projects+=("$project")
done

runtime=$root/artifacts/systems/windows/dotnet
[ -f "$runtime/dotnet.exe" ] && command -v wine >/dev/null || .ci/systems.sh || exit

scratch=$(mktemp -d) || exit
export WINEPREFIX=$scratch/prefix
# shellcheck disable=SC2317 # The trap calls it.
clean_up() {
  # This ends the programs of this prefix alone.
  [ ! -d "$WINEPREFIX" ] || { wineserver -k; timeout 30 wineserver -w; } 2>/dev/null
  rm -rf "$scratch"
}
trap clean_up EXIT
trap 'exit 130' INT TERM HUP
work=$(cd "$OLDPWD" && realpath -m "${keep:-$scratch}")
copy="$work/我的 项目/Rocket Aspire"
mkdir -p "$copy" "$work/logs" || exit

# A repository of its own takes the working tree, uncommitted files included, and rewrites only the files of the copy that changed.
check_out() {
  local tree
  local -x GIT_DIR=$work/git
  git init -q --bare &&
    tree=$(export GIT_INDEX_FILE=$GIT_DIR/source GIT_WORK_TREE=$root && git add -A && git write-tree) &&
    git -C "$copy" --work-tree=. -c core.autocrlf=true -c core.symlinks=false read-tree -u --reset "$tree"
}

build() {
  local project
  cat >"$scratch/new.targets" <<'TARGETS'
<Project>
  <ItemGroup>
    <!-- Without this switch Wine hangs after an exception has passed through reflection. -->
    <RuntimeHostConfigurationOption Include="Switch.System.Reflection.ForceEmitInvoke" Value="true" />
  </ItemGroup>
  <!-- A build on Windows would write this path with its drive. -->
  <Target Name="AddDriveOfWine" BeforeTargets="GetAssemblyAttributes">
    <ItemGroup>
      <AssemblyMetadata Condition="'%(Identity)' == 'apphostprojectpath'" Value="Z:$(MSBuildProjectDirectory)" />
    </ItemGroup>
  </Target>
</Project>
TARGETS
  # A newer file would make each project compile again.
  cmp -s "$scratch/new.targets" "$work/wine.targets" || cp "$scratch/new.targets" "$work/wine.targets"
  {
    echo '<Solution>'
    for project in "${projects[@]}"; do echo "  <Project Path=\"$project/${project##*/}.csproj\" />"; done
    echo '</Solution>'
  } >"$copy/wine.slnx"
  # Precompiled code would be for Linux. The build of the checkout runs the analyzers.
  (cd "$copy" && DOTNET_GCgen0size=4000000 dotnet build wine.slnx -v q -p:DefaultAppHostRuntimeIdentifier=win-x64 \
    -p:ShouldUnsetParentConfigurationAndPlatform=false -p:ReadyToRunOnBuild=false -p:RunAnalyzers=false \
    "-p:CustomAfterMicrosoftCommonTargets=$work/wine.targets")
}

# On Windows, each node lists the machine's listeners before it binds a port. Wine then reads the kernel's whole table of connections, and
# searches the files of all processes for the owner of each row, which takes most of the time of a test. So, where this user may create
# namespaces, Wine's server gets a network with a small table, and its services get a /proc without processes.
boot_wine() {
  local boot=(env 'WINEDLLOVERRIDES=mscoree=;mshtml=' timeout 300 wineboot)
  # shellcheck disable=SC2016 # The inner shell expands it.
  local hide='mount -t tmpfs tmpfs /proc && mkdir /proc/all && mount -t proc proc /proc/all && ln -s /proc/all/[a-z]* /proc && exec "$@"'
  unshare -nm sh -c "ip link set lo up && $hide" - true || { wineserver -p && "${boot[@]}"; return; }
  unshare -n sh -c 'echo 4096 >/proc/sys/net/ipv4/tcp_child_ehash_entries; exec unshare -n "$@"' - \
    sh -c 'ip link set lo up && wineserver -p && exec unshare -m "$@"' - sh -c "$hide" - "${boot[@]}"
}

temporary='临时 文件'
start_wine() {
  export WINEDEBUG=-all DOTNET_ROOT_X64=Z:$runtime WINEPATH=Z:$runtime
  # Two views of each page of code cost many calls of Wine's server.
  export DOTNET_EnableWriteXorExecute=0
  mkdir "$WINEPREFIX" || return
  # Wine's services inherit the output of the first commands and would keep a pipe open. The overrides stop the offer to download Mono
  # and Gecko; .NET itself needs mscoree.
  {
    boot_wine && timeout 60 wine winecfg -v win10 &&
      mkdir "$WINEPREFIX/drive_c/$temporary" &&
      timeout 60 wine reg add 'HKCU\Environment' /f /v TMP /d "C:\\$temporary" &&
      timeout 60 wine reg add 'HKCU\Environment' /f /v TEMP /d "C:\\$temporary"
  } </dev/null >"$work/logs/wine" 2>&1 || { cat "$work/logs/wine" && echo "Wine didn't start." && return 1; }
}

succeeded=0 failed=0 skipped=0
run() {
  local name=${1##*/} started=$SECONDS folders left='' code total errors failures skips unrun
  local log=$work/logs/$name
  # In the background, because bash runs a trap only between commands and during `wait`.
  (cd "$copy/$1/bin/Debug/net10.0" && exec timeout -k 10 "$limit" wine "$name.exe" -noLogo -noColor "${arguments[@]}") \
    </dev/null >"$log" 2>&1 &
  wait $!
  code=$?
  # On Linux the assembly checks this itself. All clusters of a machine share the folder of ports.
  mapfile -t folders < <(find "$WINEPREFIX/drive_c/$temporary" -mindepth 1 -maxdepth 1 -name 'rocket*' ! -name rocketaspire-ports)
  if [ ${#folders[@]} != 0 ]; then
    left=${folders[*]##*/}
    {
      echo "The tests left behind: $left"
      # The files and their times show which test it was. A broker keeps its folder after a failed invariant, with the reason.
      find "${folders[@]}" -printf '%TT %p\n' -name failure.txt -exec cat {} \; | head -n 100
    } >>"$log"
    rm -rf "${folders[@]}"
  fi
  read -r total errors failures skips unrun < <(sed -nE \
    's/.*Total: ([0-9]+), Errors: ([0-9]+), Failed: ([0-9]+), Skipped: ([0-9]+), Not Run: ([0-9]+).*/\1 \2 \3 \4 \5/p' "$log")
  local passes=$((total - failures - skips - unrun))
  failures=$((failures + errors))
  # An assembly that crashed, hung, left something behind or ran no test counts as one failure.
  [[ $failures != 0 || ($code = 0 && ${total:-0} != 0 && -z $left) ]] || failures=1
  if [ "$failures" = 0 ]; then grep -A 1 -F '[SKIP]' "$log"; else cat "$log"; fi | tr -d '\r'
  echo "$name under Wine: $passes passed, $failures failed, ${skips:-0} skipped, exit code $code, $((SECONDS - started)) s"
  succeeded=$((succeeded + passes)) failed=$((failed + failures)) skipped=$((skipped + skips))
}

if { ! $builds || { check_out && build; }; } && start_wine; then
  echo "The build and Wine's start took $SECONDS s"
  for project in "${projects[@]}"; do run "$project"; done
else
  failed=1
fi
printf '  succeeded: %d\n  failed: %d\n  skipped: %d\n' "$succeeded" "$failed" "$skipped"
[ "$failed" = 0 ]
