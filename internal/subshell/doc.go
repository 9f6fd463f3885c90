// Package subshell runs a command line of the user in the shell of the system.
package subshell
