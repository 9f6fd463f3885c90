package wire

// Plain is a message without fields: Ping, Pong, Goodbye, Cancel, End and Done,
// and the requests Stats, Status, Verify, VerifyArchive, WhoAmI, PauseSchedules,
// ResumeSchedules, ScheduleStatus, SlowQueries and Clock.
type Plain struct{ Is Kind }

func (m *Plain) Kind() Kind { return m.Is }
