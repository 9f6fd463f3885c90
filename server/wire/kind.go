package wire

import "fmt"

// Kind is the number of a message. A number is never reused: the list only
// grows, and a message that is no longer used keeps its line.
type Kind uint8

// The messages. C: sent by the client; N: sent by the node. Each call of a
// client is ended by exactly one frame with the same call id: the answer named
// here, or an Error. Zero is no kind.
const (
	KindHello   Kind = 1 // C  first frame; ended by Welcome
	KindWelcome Kind = 2 // N
	KindError   Kind = 3 // N  ends a call; on call 0 it ends the connection
	KindPing    Kind = 4 // CN on call 0; answered by Pong
	KindPong    Kind = 5 // CN
	KindGoodbye Kind = 6 // N  on call 0: start no further calls on this connection
	KindCancel  Kind = 7 // C  the client no longer needs the answer
	KindCredit  Kind = 8 // C  how many more bytes the call may send
	KindEnd     Kind = 9 // N  ends a call that answers with several frames

	KindAppend     Kind = 16 // C  ended by Appended
	KindAppended   Kind = 17 // N
	KindRead       Kind = 18 // C  Events, any number of them, then End
	KindEvents     Kind = 19 // N
	KindStream     Kind = 20 // C  ended by StreamInfo
	KindStreamInfo Kind = 21 // N
	KindStreams    Kind = 22 // C  StreamList, any number of them, then End
	KindStreamList Kind = 23 // N
	KindChange     Kind = 24 // C  ended by Changed
	KindChanged    Kind = 25 // N
	KindHead       Kind = 26 // C  ended by HeadAt
	KindHeadAt     Kind = 27 // N
	KindResolve    Kind = 28 // C  ended by Resolved
	KindResolved   Kind = 29 // N
	KindStats      Kind = 30 // C  ended by StatsAre
	KindStatsAre   Kind = 31 // N
	KindAppendAt   Kind = 32 // C  ended by Appended
	KindCopy       Kind = 34 // C  ended by Changed

	KindAppendHistory Kind = 33 // C  ended by Appended

	KindWhoAmI          Kind = 40 // C  ended by CallerIs
	KindCallerIs        Kind = 41 // N
	KindConnections     Kind = 42 // C  ConnectionList, any number of them, then End
	KindConnectionList  Kind = 43 // N
	KindSnapshots       Kind = 44 // C  SnapshotList, any number of them, then End
	KindSnapshotList    Kind = 45 // N
	KindRemoveSnapshots Kind = 46 // C  ended by Counted

	KindStatus      Kind = 48 // C  ended by StatusIs
	KindStatusIs    Kind = 49 // N
	KindAddNode     Kind = 50 // C  ended by Done
	KindRemoveNode  Kind = 51 // C  ended by Done
	KindPromoteNode Kind = 52 // C  ended by Done
	KindTransfer    Kind = 53 // C  ended by Done
	KindDone        Kind = 54 // N
	KindVerify      Kind = 55 // C  Progress, any number of them, then Verified
	KindProgress    Kind = 56 // N
	KindVerified    Kind = 57 // N
	KindCounted     Kind = 58 // N
	KindScavenge    Kind = 60 // C  Progress, any number of them, then Scavenged
	KindScavenged   Kind = 61 // N
	KindPurge       Kind = 62 // C  Progress, any number of them, then Purged
	KindPurged      Kind = 63 // N

	KindSubscribe Kind = 64 // C  Events and Marks, any number of them; ended by Error
	KindMarks     Kind = 65 // N

	KindSchedule         Kind = 70 // C  ended by ScheduleIs
	KindScheduleIs       Kind = 71 // N
	KindSchedules        Kind = 72 // C  ScheduleList, any number of them, then End
	KindScheduleList     Kind = 73 // N
	KindCancelSchedules  Kind = 74 // C  ended by Counted
	KindPauseSchedules   Kind = 75 // C  ended by Done
	KindResumeSchedules  Kind = 76 // C  ended by Done
	KindScheduleStatus   Kind = 77 // C  ended by ScheduleStatusIs
	KindScheduleStatusIs Kind = 78 // N

	KindStillDue Kind = 69 // N  answers a Settle that asks for it

	KindCreateGroup Kind = 80 // C  ended by Changed
	KindUpdateGroup Kind = 81 // C  ended by Changed
	KindDeleteGroup Kind = 82 // C  ended by Changed
	KindGroups      Kind = 83 // C  GroupList, any number of them, then End
	KindGroupList   Kind = 84 // N
	KindGroup       Kind = 85 // C  ended by GroupInfo
	KindGroupInfo   Kind = 86 // N
	KindConsume     Kind = 87 // C  Deliveries, any number of them, then End
	KindDeliveries  Kind = 88 // N
	KindSettle      Kind = 89 // C  ended by Counted
	KindParked      Kind = 90 // C  ParkedList, any number of them, then End
	KindParkedList  Kind = 91 // N
	KindUnpark      Kind = 92 // C  ended by Counted
	KindRewind      Kind = 93 // C  ended by Rewound
	KindRewound     Kind = 94 // N
	KindWaitGroup   Kind = 95 // C  ended by Counted

	KindLoad           Kind = 96  // C  Loaded, then Events, any number of them, then End
	KindLoaded         Kind = 97  // N
	KindSaveSnapshot   Kind = 98  // C  ended by Done
	KindDefine         Kind = 99  // C  ended by Defined
	KindDefined        Kind = 100 // N
	KindDefinitions    Kind = 101 // C  DefinitionList, any number of them, then End
	KindDefinitionList Kind = 102 // N
	KindFaults         Kind = 103 // N  before the Events frame that it is about
	KindState          Kind = 104 // C  ended by StateIs
	KindStateIs        Kind = 105 // N
	KindDiff           Kind = 106 // C  ended by DiffIs
	KindDiffIs         Kind = 107 // N
	KindBlame          Kind = 108 // C  ended by BlameIs
	KindBlameIs        Kind = 109 // N
	KindBisect         Kind = 110 // C  ended by Bisected
	KindBisected       Kind = 111 // N

	KindBackup       Kind = 112 // C  BackupBegins, then BackupPart, any number of them, then End
	KindBackupBegins Kind = 113 // N
	KindBackupPart   Kind = 114 // N

	// Reserved: 66–68 for subscriptions, 115–127 for images and backups.
)

// messages has the name of each kind, and a function that returns an empty
// message of it.
var messages = [...]struct {
	name  string
	empty func(Kind) Message
}{
	KindHello:          {"Hello", empty[Hello]},
	KindWelcome:        {"Welcome", empty[Welcome]},
	KindError:          {"Error", empty[Error]},
	KindPing:           {"Ping", plain},
	KindPong:           {"Pong", plain},
	KindGoodbye:        {"Goodbye", plain},
	KindCancel:         {"Cancel", plain},
	KindCredit:         {"Credit", empty[Credit]},
	KindEnd:            {"End", plain},
	KindAppend:         {"Append", empty[Append]},
	KindAppended:       {"Appended", empty[Appended]},
	KindRead:           {"Read", empty[Read]},
	KindEvents:         {"Events", empty[Events]},
	KindStream:         {"Stream", empty[Stream]},
	KindStreamInfo:     {"StreamInfo", empty[StreamInfo]},
	KindStreams:        {"Streams", empty[Streams]},
	KindStreamList:     {"StreamList", empty[StreamList]},
	KindChange:         {"Change", empty[Change]},
	KindChanged:        {"Changed", empty[Changed]},
	KindHead:           {"Head", empty[Head]},
	KindHeadAt:         {"HeadAt", empty[HeadAt]},
	KindResolve:        {"Resolve", empty[Resolve]},
	KindResolved:       {"Resolved", empty[Resolved]},
	KindStats:          {"Stats", plain},
	KindStatsAre:       {"StatsAre", empty[Stats]},
	KindAppendAt:       {"AppendAt", empty[AppendAt]},
	KindAppendHistory:  {"AppendHistory", empty[AppendHistory]},
	KindCopy:           {"Copy", empty[Copy]},
	KindWhoAmI:         {"WhoAmI", plain},
	KindCallerIs:       {"CallerIs", empty[CallerIs]},
	KindStatus:         {"Status", plain},
	KindStatusIs:       {"StatusIs", empty[ClusterStatus]},
	KindAddNode:        {"AddNode", empty[AddNode]},
	KindRemoveNode:     {"RemoveNode", named},
	KindPromoteNode:    {"PromoteNode", named},
	KindTransfer:       {"Transfer", named},
	KindDone:           {"Done", plain},
	KindVerify:         {"Verify", plain},
	KindProgress:       {"Progress", empty[Progress]},
	KindVerified:       {"Verified", empty[Report]},
	KindCounted:        {"Counted", empty[Counted]},
	KindScavenge:       {"Scavenge", empty[Scavenge]},
	KindScavenged:      {"Scavenged", empty[Scavenged]},
	KindPurge:          {"Purge", empty[Purge]},
	KindPurged:         {"Purged", empty[Purged]},
	KindSubscribe:      {"Subscribe", empty[Subscribe]},
	KindMarks:          {"Marks", empty[Marks]},
	KindCreateGroup:    {"CreateGroup", defineGroup},
	KindUpdateGroup:    {"UpdateGroup", defineGroup},
	KindDeleteGroup:    {"DeleteGroup", empty[DeleteGroup]},
	KindGroups:         {"Groups", empty[Groups]},
	KindGroupList:      {"GroupList", empty[GroupList]},
	KindGroup:          {"Group", empty[Group]},
	KindGroupInfo:      {"GroupInfo", empty[GroupInfo]},
	KindConsume:        {"Consume", empty[Consume]},
	KindDeliveries:     {"Deliveries", empty[Deliveries]},
	KindSettle:         {"Settle", empty[Settle]},
	KindStillDue:       {"StillDue", empty[StillDue]},
	KindParked:         {"Parked", empty[Parked]},
	KindParkedList:     {"ParkedList", empty[ParkedList]},
	KindUnpark:         {"Unpark", empty[Unpark]},
	KindRewind:         {"Rewind", empty[Rewind]},
	KindRewound:        {"Rewound", empty[Rewound]},
	KindWaitGroup:      {"WaitGroup", empty[WaitGroup]},
	KindLoad:           {"Load", empty[Load]},
	KindLoaded:         {"Loaded", empty[Loaded]},
	KindSaveSnapshot:   {"SaveSnapshot", empty[SaveSnapshot]},
	KindDefine:         {"Define", empty[Define]},
	KindDefined:        {"Defined", empty[Defined]},
	KindDefinitions:    {"Definitions", empty[Definitions]},
	KindDefinitionList: {"DefinitionList", empty[DefinitionList]},
	KindFaults:         {"Faults", empty[Faults]},
	KindState:          {"State", empty[State]},
	KindStateIs:        {"StateIs", empty[StateIs]},
	KindDiff:           {"Diff", empty[Diff]},
	KindDiffIs:         {"DiffIs", empty[DiffIs]},
	KindBlame:          {"Blame", empty[Blame]},
	KindBlameIs:        {"BlameIs", empty[BlameIs]},
	KindBisect:         {"Bisect", empty[Bisect]},
	KindBisected:       {"Bisected", empty[Bisected]},
	KindBackup:         {"Backup", empty[Backup]},
	KindBackupBegins:   {"BackupBegins", empty[BackupBegins]},
	KindBackupPart:     {"BackupPart", empty[BackupPart]},

	KindConnections:     {"Connections", empty[Connections]},
	KindConnectionList:  {"ConnectionList", empty[ConnectionList]},
	KindSnapshots:       {"Snapshots", empty[Snapshots]},
	KindSnapshotList:    {"SnapshotList", empty[SnapshotList]},
	KindRemoveSnapshots: {"RemoveSnapshots", empty[RemoveSnapshots]},

	KindSchedule:         {"Schedule", empty[Schedule]},
	KindScheduleIs:       {"ScheduleIs", empty[ScheduleIs]},
	KindSchedules:        {"Schedules", empty[Schedules]},
	KindScheduleList:     {"ScheduleList", empty[ScheduleList]},
	KindCancelSchedules:  {"CancelSchedules", empty[CancelSchedules]},
	KindPauseSchedules:   {"PauseSchedules", plain},
	KindResumeSchedules:  {"ResumeSchedules", plain},
	KindScheduleStatus:   {"ScheduleStatus", plain},
	KindScheduleStatusIs: {"ScheduleStatusIs", empty[ScheduleStatusIs]},
}

func empty[T any, M interface {
	*T
	Message
}](Kind) Message {
	return M(new(T))
}

func plain(k Kind) Message       { return &Plain{Is: k} }
func named(k Kind) Message       { return &Named{Is: k} }
func defineGroup(k Kind) Message { return &DefineGroup{Is: k} }

// Kinds returns every kind, in order of number.
func Kinds() []Kind {
	var all []Kind
	for k := range messages {
		if messages[k].name != "" {
			all = append(all, Kind(k))
		}
	}
	return all
}

func (k Kind) String() string {
	if int(k) < len(messages) && messages[k].name != "" {
		return messages[k].name
	}
	return fmt.Sprintf("Kind(%d)", uint8(k))
}
