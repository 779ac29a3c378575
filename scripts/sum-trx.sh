#!/usr/bin/env bash
# Adds up the results in .trx files: prints the twenty slowest classes, each failed test with its message, and one line
# with the sum. The file TIMES gets the times of all classes.
# PASSED and BROKEN count the checks that are not tests. Exit code 0 only if something passed and nothing failed.
set -euo pipefail
: "${3:?usage: sum-trx.sh TIMES PASSED BROKEN [FILE...]}"
files=("${@:4}")

# A class's time is the sum of its tests' times, without that of its fixtures.
awk '
  /<UnitTestResult / && match($0, / testName="[A-Za-z0-9_.+]*/) {
    class = substr($0, RSTART + 11, RLENGTH - 11); sub(/\.[^.]*$/, "", class); sub(/^Swarm\./, "", class)
    if (!match($0, / duration="[0-9:.]*"/)) next
    split(substr($0, RSTART + 11, RLENGTH - 12), time, ":")
    seconds[class] += time[1] * 3600 + time[2] * 60 + time[3]; tests[class]++
  }
  END { for (class in seconds) printf "%7.1f s %4d tests  %s\n", seconds[class], tests[class], class }
' "${files[@]:-/dev/null}" | LC_ALL=C sort -rn | tee "$1" | awk 'NR == 1 { print "The slowest classes:" } NR <= 20'

awk -v checks="$2" -v broken="$3" '
  function attribute(line, name,   found) {
    return match(line, "[ ]" name "=\"[^\"]*\"") ? substr(line, RSTART + length(name) + 3, RLENGTH - length(name) - 4) : ""
  }
  function plain(text) {
    gsub(/&lt;/, "<", text); gsub(/&gt;/, ">", text); gsub(/&quot;/, "\"", text); gsub(/&apos;/, "\047", text)
    gsub(/&#x[Dd];/, "", text); gsub(/&#x[Aa];/, "\n", text); gsub(/&amp;/, "\\&", text)
    return text
  }
  /<UnitTestResult / {
    outcome = attribute($0, "outcome"); count[outcome]++; inside = outcome == "Failed"
    if (inside) print "FAILED " plain(attribute($0, "testName"))
  }
  inside && /<Message>/ { talking = 1 }
  talking {
    text = $0; sub(/.*<Message>/, "", text); sub(/<\/Message>.*/, "", text); print "  " plain(text)
    if (/<\/Message>/) talking = 0
  }
  /<\/UnitTestResult>/ { inside = 0 }
  END {
    passed = count["Passed"] + checks; skipped = count["NotExecuted"] + 0
    for (outcome in count) if (outcome != "Passed" && outcome != "NotExecuted") failed += count[outcome]
    if (passed + failed == 0) print "no test ran"
    printf "%d passed, %d failed%s\n", passed, failed + broken, (skipped ? ", " skipped " skipped" : "")
    exit !(passed > 0 && failed + broken == 0)
  }' "${files[@]:-/dev/null}"
