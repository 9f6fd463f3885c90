// Package shell writes commands of firn that a user can copy into a shell.
package shell

import "strings"

// Command writes words as a shell takes them.
func Command(words []string) string {
	line := "firn"
	for _, w := range words {
		line += " " + Quote(w)
	}
	return line
}

// Quote writes a word so that a POSIX shell reads it back.
func Quote(word string) string {
	if word != "" && strings.Trim(word, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./=:@,") == "" {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
