package browsertest

func testSchedules(b tab) {
	b.open("schedules")
	b.sees("#results", "No pending schedules")
	shell(b.T, `
		firn schedule create trial-7/end --due 1d --stream trial-7 --type TrialEnded --data '{"plan":"team"}'
		firn append trial-7 --type TrialStarted --data {}
		firn delete trial-7 --tombstone
		firn schedule move trial-7/end --due now`)
	b.activate("#failed")
	b.sees("#results", "trial-7/end")
	b.audit("schedules-failed")
	b.activate("tbody .name")
	b.sees("#reason", "tombstoned")
	b.sees("#scheduled", "TrialEnded")
	b.audit("schedule")
	b.activate("#retry")
	b.activate("#confirm")
	b.sees("main > [role=alert]:not([hidden])", "tombstoned")
	b.activate("#cancel")
	b.sees("#confirm", "Cancel the schedule")
	b.audit("schedule-cancel")
	b.activate("#confirm")
	b.sees(".heading .badge", "cancelled")

	b.open("schedules")
	shell(b.T, `
		firn schedule pause
		firn schedule create order-1042/review --due -3h --stream order-1042 --type ReviewRequested
		firn schedule create order-1043/reminder --due 5h --stream order-1043 --type PaymentReminded
		firn schedule create order-1043/payment --due 14d --stream order-1043 --type PaymentOverdue`)
	b.sees("#summary", "paused")
	b.sees("tbody tr:nth-child(1)", "3 hours overdue")
	b.sees("tbody tr:nth-child(3)", "order-1043/payment")
	b.audit("schedules")
	b.press("#prefix", "order-1042")
	b.until(`document.querySelectorAll("tbody tr").length == 1`)
	shell(b.T, "firn schedule resume")
	b.sees("#results", "No pending schedules match")
}
