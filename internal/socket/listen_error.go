package socket

// ListenError adds the address to an error of opening a port.
type ListenError struct {
	Address string // as it was given
	Err     error
}

func (e *ListenError) Error() string { return e.Err.Error() }
func (e *ListenError) Unwrap() error { return e.Err }
