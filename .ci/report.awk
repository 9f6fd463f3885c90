# Prints the table that ends a run, from the results of .ci/runner. Its last line names the steps that failed or could not
# run, and its exit status is that of the first that failed.

function listed(list) { return list (list == "" ? "" : "; ") $1 ($6 == "" ? "" : " (" $6 ")") }

BEGIN { printf "\n%-14s %8s %13s\n", "step", "wall, s", "processor, s" }

{
	printf "%-14s %8d %13d%s\n", $1, $2, $3, ($5 == "passed" ? "" : "  " $5)
	total += $3
}
$5 == "FAILED" { failed = listed(failed); if (!status) status = $4 }
$5 == "NOT RUN" { not_run = listed(not_run) }
$5 == "stopped" { stopped = listed(stopped) }

# The steps build and quick are the README's two commands. A step between them could compile for the second.
$1 == "quick" && previous == "build" && build > 0 { ratio = $3 / build }
$1 == "build" { build = $3 }
{ previous = $1 }

END {
	printf "%-14s %8d %13d\n\n", "total", wall, total
	if (ratio != "") {
		printf "go test ./... took %.2f times the processor time of go build ./cmd/firn", ratio
		print (go_cache == "empty" ? ", from an empty cache." : ", but the cache was not empty.")
		print "That includes vet. Unlike a user's, both commands compile without debug information and with GOGC=400.\n"
	}
	if (failed != "") print "FAILED: " failed
	else if (status) print "STOPPED: " (stopped == "" ? "between two steps" : stopped)
	else if (not_run != "") print "NOT RUN: " not_run ". The other steps passed in " wall " s"
	else print "all steps passed in " wall " s"
	exit status
}
