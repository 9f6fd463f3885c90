// Package socket writes to a TCP connection without ever waiting.
package socket
