package wire

// PauseGroup pauses or resumes a group. The answer is Changed.
type PauseGroup struct {
	Name   string
	Paused bool
}

func (*PauseGroup) Kind() Kind { return KindPauseGroup }
