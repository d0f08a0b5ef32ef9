#!/usr/bin/env bash
# Fails when the output of `dotnet test` shows a test that skipped for lack of something that .ci/install.sh should have installed.
# Each reason that isn't listed here counts as such, so a new test can't skip unnoticed.
#
#   .ci/skips.sh LOG...
set -euo pipefail

allowed=(
  # They record, or need Apache RocketMQ.
  'due to explicit test filtering'
  # Apache RocketMQ, and the machine image that hosts it, come from the developer.
  'set ROCKETMQ_HOME'
  'set ROCKETASPIRE_TEST_IMAGE'
  'set ROCKETASPIRE_LIFE_'
  # Programs inherit ignored signals, as in a shell's background job.
  'signal .*is ignored'
  # The nightly workflow runs as root, and the others don't.
  'only root '
  # The nightly workflow repeats these tests without Docker.
  'Docker answers first'
)

# The runner prints the reason in the line after the test's name.
ALLOWED=$(IFS='|' && echo "${allowed[*]}") awk '
  { gsub(/\033\[[0-9;]*m/, "") }
  test != "" && $0 !~ ENVIRON["ALLOWED"] { print "This test must run in CI: " test; print; failed = 1 }
  { test = /^skipped / ? substr($0, 9) : "" }
  END { exit failed }
' "${@:?name the logs to read}"
