//go:build unix

package testenv

import (
	"os"
	"os/exec"
)

// Tests need nothing on PATH but Go. Some use the system's own commands, such as cp and
// sleep, so these are added if they are missing.
func init() {
	if _, err := exec.LookPath("cp"); err != nil {
		os.Setenv("PATH", os.Getenv("PATH")+":/usr/bin:/bin")
	}
}
