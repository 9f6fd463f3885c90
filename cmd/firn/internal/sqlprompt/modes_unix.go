//go:build linux || darwin

package sqlprompt

import "golang.org/x/sys/unix"

// passInputThrough stops the terminal from editing what is typed while a statement runs. It would
// cut lines at 4 KiB or less, and turn CR LF into two line breaks. Ctrl-C remains a signal.
func passInputThrough(fd int) error {
	modes, err := unix.IoctlGetTermios(fd, getModes)
	if err != nil {
		return err
	}
	modes.Lflag &^= unix.ICANON | unix.IEXTEN | unix.ECHO
	modes.Iflag &^= unix.ICRNL
	modes.Cc[unix.VMIN], modes.Cc[unix.VTIME] = 1, 0
	return unix.IoctlSetTermios(fd, setModes, modes)
}
