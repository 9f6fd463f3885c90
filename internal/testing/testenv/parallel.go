package testenv

import (
	"flag"
	"strconv"
)

// Parallel sets the default of -parallel. It is for the TestMain of a package
// whose tests mostly wait for timeouts and elections, and would leave the cores idle.
func Parallel(tests int) {
	if err := flag.Set("test.parallel", strconv.Itoa(tests)); err != nil {
		panic(err) // not a test binary
	}
}
