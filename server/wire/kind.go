package wire

import "fmt"

// Kind is the number of a message. A number is never reused: the list only
// grows, and a message that is no longer used keeps its line.
type Kind uint8

// The messages. C: sent by the client; N: sent by the node. [Kind.Operation]
// says how a request is answered; an arrow gives the frames where it does not say all. Zero is no kind.
const (
	KindHello   Kind = 1 // C  first frame → Welcome
	KindWelcome Kind = 2 // N
	KindError   Kind = 3 // N  ends a call; on call 0 it ends the connection
	KindPing    Kind = 4 // CN on call 0 → Pong
	KindPong    Kind = 5 // CN
	KindGoodbye Kind = 6 // N  on call 0: start no further calls on this connection
	KindCancel  Kind = 7 // C  the client no longer needs the answer
	KindCredit  Kind = 8 // C  how many more bytes the call may send
	KindEnd     Kind = 9 // N  ends a call that answers with several frames

	KindAppend     Kind = 16 // C
	KindAppended   Kind = 17 // N
	KindRead       Kind = 18 // C  → (Marks,) Events …, End
	KindEvents     Kind = 19 // N
	KindStream     Kind = 20 // C
	KindStreamInfo Kind = 21 // N
	KindStreams    Kind = 22 // C
	KindStreamList Kind = 23 // N
	KindChange     Kind = 24 // C
	KindChanged    Kind = 25 // N
	KindHead       Kind = 26 // C
	KindHeadAt     Kind = 27 // N
	KindResolve    Kind = 28 // C
	KindResolved   Kind = 29 // N
	KindStats      Kind = 30 // C
	KindStatsAre   Kind = 31 // N
	KindAppendAt   Kind = 32 // C
	KindCopy       Kind = 34 // C

	KindAppendHistory Kind = 33 // C

	KindWhoAmI          Kind = 40 // C
	KindCallerIs        Kind = 41 // N
	KindConnections     Kind = 42 // C
	KindConnectionList  Kind = 43 // N
	KindSnapshots       Kind = 44 // C
	KindSnapshotList    Kind = 45 // N
	KindRemoveSnapshots Kind = 46 // C

	KindStatus      Kind = 48 // C
	KindStatusIs    Kind = 49 // N
	KindAddNode     Kind = 50 // C
	KindRemoveNode  Kind = 51 // C
	KindPromoteNode Kind = 52 // C
	KindTransfer    Kind = 53 // C
	KindDone        Kind = 54 // N
	KindVerify      Kind = 55 // C  → Progress …, Verified
	KindProgress    Kind = 56 // N
	KindVerified    Kind = 57 // N
	KindCounted     Kind = 58 // N
	KindScavenge    Kind = 60 // C  → Progress …, Scavenged
	KindScavenged   Kind = 61 // N
	KindPurge       Kind = 62 // C  → Progress …, Purged
	KindPurged      Kind = 63 // N

	KindVerifyArchive Kind = 59 // C  → Progress …, Verified

	KindSubscribe Kind = 64 // C  → Events and Marks …, Error
	KindMarks     Kind = 65 // N

	KindSchedule         Kind = 70 // C
	KindScheduleIs       Kind = 71 // N
	KindSchedules        Kind = 72 // C
	KindScheduleList     Kind = 73 // N
	KindCancelSchedules  Kind = 74 // C
	KindPauseSchedules   Kind = 75 // C
	KindResumeSchedules  Kind = 76 // C
	KindScheduleStatus   Kind = 77 // C
	KindScheduleStatusIs Kind = 78 // N

	KindStillDue Kind = 69 // N  answers a Settle that asks for it

	KindPauseGroup  Kind = 79 // C
	KindCreateGroup Kind = 80 // C
	KindUpdateGroup Kind = 81 // C
	KindDeleteGroup Kind = 82 // C
	KindGroups      Kind = 83 // C
	KindGroupList   Kind = 84 // N
	KindGroup       Kind = 85 // C
	KindGroupInfo   Kind = 86 // N
	KindConsume     Kind = 87 // C  → Deliveries …, End
	KindDeliveries  Kind = 88 // N
	KindSettle      Kind = 89 // C  → Counted, or StillDue
	KindParked      Kind = 90 // C
	KindParkedList  Kind = 91 // N
	KindUnpark      Kind = 92 // C
	KindRewind      Kind = 93 // C
	KindRewound     Kind = 94 // N
	KindWaitGroup   Kind = 95 // C

	KindLoad           Kind = 96  // C  → Loaded, Events …, End
	KindLoaded         Kind = 97  // N
	KindSaveSnapshot   Kind = 98  // C
	KindDefine         Kind = 99  // C
	KindDefined        Kind = 100 // N
	KindDefinitions    Kind = 101 // C
	KindDefinitionList Kind = 102 // N
	KindFaults         Kind = 103 // N  before the Events frame that it is about
	KindState          Kind = 104 // C
	KindStateIs        Kind = 105 // N
	KindDiff           Kind = 106 // C
	KindDiffIs         Kind = 107 // N
	KindBlame          Kind = 108 // C
	KindBlameIs        Kind = 109 // N
	KindBisect         Kind = 110 // C
	KindBisected       Kind = 111 // N

	KindBackup       Kind = 112 // C  → BackupBegins, BackupPart and Progress …, End
	KindBackupBegins Kind = 113 // N
	KindBackupPart   Kind = 114 // N

	KindClaimBucket   Kind = 115 // C  → Progress …, BucketEffects
	KindConfirmBucket Kind = 116 // C  → Progress …, BucketEffects
	KindBucketEffects Kind = 117 // N

	KindSQL           Kind = 128 // C  → SQLRows …, SQLAnswer
	KindWatchSQL      Kind = 129 // C  → SQLRows and SQLAnswer …, Error
	KindSQLRows       Kind = 130 // N
	KindSQLAnswer     Kind = 131 // N
	KindViews         Kind = 132 // C
	KindViewList      Kind = 133 // N
	KindViewFailures  Kind = 134 // C
	KindFailureList   Kind = 135 // N
	KindRebuildView   Kind = 136 // C
	KindCheckView     Kind = 137 // C
	KindViewChecked   Kind = 138 // N
	KindSuggestView   Kind = 139 // C
	KindViewSuggested Kind = 140 // N
	KindViewFeed      Kind = 141 // C
	KindFeedPage      Kind = 142 // N

	KindErase        Kind = 144 // C  → Progress …, Erased
	KindErased       Kind = 145 // N
	KindErasures     Kind = 146 // C
	KindErasureList  Kind = 147 // N
	KindEraseWithin  Kind = 148 // C  → Progress …, Erased
	KindEraseStreams Kind = 149 // C  → Progress …, Erased

	KindDeploy            Kind = 152 // C
	KindUpdateGroupFilter Kind = 153 // C

	KindSlowQueries    Kind = 154 // C
	KindSlowQueriesAre Kind = 155 // N
	KindUnsettled      Kind = 156 // C
	KindUnsettledAre   Kind = 157 // N

	KindDismiss Kind = 158 // C

	KindOutstanding   Kind = 160 // C
	KindOutstandingIs Kind = 161 // N
	KindRedeliver     Kind = 162 // C
	KindRedelivered   Kind = 163 // N

	KindClock        Kind = 164 // C
	KindClockIs      Kind = 165 // N
	KindAdvanceClock Kind = 166 // C
	KindWaitIdle     Kind = 167 // C
	KindIdleIs       Kind = 168 // N

	KindCheckTypes   Kind = 172 // C
	KindTypesChecked Kind = 173 // N

	// Reserved: 66–68 for subscriptions, 115–127 for images and backups.
)

// message is the name of a kind, and a function that returns an empty message of it.
type message struct {
	name  string
	empty func(Kind) Message
}

// operations has a row for each request that starts a call. Nodes and the Go client both read it.
var operations = [256]struct {
	message
	Operation
}{
	KindAppend:        {message{"Append", empty[Append]}, Operation{Answer: KindAppended, Changes: true, IgnoresCancel: true}},
	KindRead:          {message{"Read", empty[Read]}, Operation{Answer: KindEnd}},
	KindStream:        {message{"Stream", empty[Stream]}, Operation{Answer: KindStreamInfo}},
	KindStreams:       {message{"Streams", empty[Streams]}, Operation{Answer: KindEnd, List: KindStreamList}},
	KindChange:        {message{"Change", empty[Change]}, Operation{Answer: KindChanged, Changes: true, IgnoresCancel: true}},
	KindHead:          {message{"Head", empty[Head]}, Operation{Answer: KindHeadAt}},
	KindResolve:       {message{"Resolve", empty[Resolve]}, Operation{Answer: KindResolved}},
	KindStats:         {message{"Stats", plain}, Operation{Answer: KindStatsAre}},
	KindAppendAt:      {message{"AppendAt", empty[AppendAt]}, Operation{Answer: KindAppended, Changes: true, IgnoresCancel: true}},
	KindAppendHistory: {message{"AppendHistory", empty[AppendHistory]}, Operation{Answer: KindAppended, Changes: true, IgnoresCancel: true}},
	KindCopy:          {message{"Copy", empty[Copy]}, Operation{Answer: KindChanged, Changes: true, IgnoresCancel: true}},

	KindWhoAmI:          {message{"WhoAmI", plain}, Operation{Answer: KindCallerIs}},
	KindConnections:     {message{"Connections", empty[Connections]}, Operation{Answer: KindEnd, List: KindConnectionList}},
	KindSnapshots:       {message{"Snapshots", empty[Snapshots]}, Operation{Answer: KindEnd, List: KindSnapshotList}},
	KindRemoveSnapshots: {message{"RemoveSnapshots", empty[RemoveSnapshots]}, Operation{Answer: KindCounted, Changes: true}},

	KindStatus:      {message{"Status", plain}, Operation{Answer: KindStatusIs}},
	KindAddNode:     {message{"AddNode", empty[AddNode]}, Operation{Answer: KindDone, Changes: true}},
	KindRemoveNode:  {message{"RemoveNode", named}, Operation{Answer: KindDone, Changes: true}},
	KindPromoteNode: {message{"PromoteNode", named}, Operation{Answer: KindDone, Changes: true}},
	KindTransfer:    {message{"Transfer", empty[Transfer]}, Operation{Answer: KindDone, Changes: true}},
	KindVerify:      {message{"Verify", plain}, Operation{Answer: KindVerified}},
	KindScavenge:    {message{"Scavenge", empty[Scavenge]}, Operation{Answer: KindScavenged, Changes: true}},
	KindPurge:       {message{"Purge", empty[Purge]}, Operation{Answer: KindPurged, Changes: true}},

	KindVerifyArchive: {message{"VerifyArchive", plain}, Operation{Answer: KindVerified}},
	KindDismiss:       {message{"Dismiss", empty[Dismiss]}, Operation{Answer: KindDone, Changes: true}},

	KindSubscribe: {message{"Subscribe", empty[Subscribe]}, Operation{Answer: KindError, Lasts: true}},

	KindSchedule:        {message{"Schedule", empty[Schedule]}, Operation{Answer: KindScheduleIs}},
	KindSchedules:       {message{"Schedules", empty[Schedules]}, Operation{Answer: KindEnd, List: KindScheduleList}},
	KindCancelSchedules: {message{"CancelSchedules", empty[CancelSchedules]}, Operation{Answer: KindCounted, Changes: true, Lasts: true}},
	KindPauseSchedules:  {message{"PauseSchedules", plain}, Operation{Answer: KindDone, Changes: true, IgnoresCancel: true}},
	KindResumeSchedules: {message{"ResumeSchedules", plain}, Operation{Answer: KindDone, Changes: true, IgnoresCancel: true}},
	KindScheduleStatus:  {message{"ScheduleStatus", plain}, Operation{Answer: KindScheduleStatusIs}},

	KindCreateGroup: {message{"CreateGroup", defineGroup}, Operation{Answer: KindChanged, Changes: true, IgnoresCancel: true}},
	KindUpdateGroup: {message{"UpdateGroup", defineGroup}, Operation{Answer: KindChanged, Changes: true, IgnoresCancel: true}},
	KindDeleteGroup: {message{"DeleteGroup", empty[DeleteGroup]}, Operation{Answer: KindChanged, Changes: true, IgnoresCancel: true}},
	KindPauseGroup:  {message{"PauseGroup", empty[PauseGroup]}, Operation{Answer: KindChanged, Changes: true, IgnoresCancel: true}},
	KindGroups:      {message{"Groups", empty[Groups]}, Operation{Answer: KindEnd, List: KindGroupList}},
	KindGroup:       {message{"Group", empty[Group]}, Operation{Answer: KindGroupInfo}},
	KindConsume:     {message{"Consume", empty[Consume]}, Operation{Answer: KindEnd, Lasts: true}},
	KindSettle:      {message{"Settle", empty[Settle]}, Operation{Answer: KindCounted, Changes: true, IgnoresCancel: true}},
	KindParked:      {message{"Parked", empty[Parked]}, Operation{Answer: KindEnd, List: KindParkedList}},
	KindUnpark:      {message{"Unpark", empty[Unpark]}, Operation{Answer: KindCounted, Changes: true, IgnoresCancel: true}},
	KindRewind:      {message{"Rewind", empty[Rewind]}, Operation{Answer: KindRewound, Changes: true, IgnoresCancel: true}},
	KindWaitGroup:   {message{"WaitGroup", empty[WaitGroup]}, Operation{Answer: KindCounted, Lasts: true}},

	KindLoad:         {message{"Load", empty[Load]}, Operation{Answer: KindEnd}},
	KindSaveSnapshot: {message{"SaveSnapshot", empty[SaveSnapshot]}, Operation{Answer: KindDone, Changes: true, IgnoresCancel: true}},
	KindDefine:       {message{"Define", empty[Define]}, Operation{Answer: KindDefined, Changes: true, IgnoresCancel: true}},
	KindDefinitions:  {message{"Definitions", empty[Definitions]}, Operation{Answer: KindEnd, List: KindDefinitionList}},
	KindState:        {message{"State", empty[State]}, Operation{Answer: KindStateIs}},
	KindDiff:         {message{"Diff", empty[Diff]}, Operation{Answer: KindDiffIs}},
	KindBlame:        {message{"Blame", empty[Blame]}, Operation{Answer: KindBlameIs}},
	KindBisect:       {message{"Bisect", empty[Bisect]}, Operation{Answer: KindBisected}},

	KindBackup: {message{"Backup", empty[Backup]}, Operation{Answer: KindEnd, Lasts: true}},

	KindClaimBucket:   {message{"ClaimBucket", bucketDecision}, Operation{Answer: KindBucketEffects, Changes: true}},
	KindConfirmBucket: {message{"ConfirmBucket", bucketDecision}, Operation{Answer: KindBucketEffects, Changes: true}},

	KindSQL:          {message{"SQL", empty[SQL]}, Operation{Answer: KindSQLAnswer}},
	KindWatchSQL:     {message{"WatchSQL", empty[WatchSQL]}, Operation{Answer: KindError, Lasts: true}},
	KindViews:        {message{"Views", empty[Views]}, Operation{Answer: KindEnd, List: KindViewList}},
	KindViewFailures: {message{"ViewFailures", empty[ViewFailures]}, Operation{Answer: KindEnd, List: KindFailureList}},
	KindRebuildView:  {message{"RebuildView", empty[RebuildView]}, Operation{Answer: KindDefined, Changes: true, IgnoresCancel: true}},
	KindCheckView:    {message{"CheckView", empty[CheckView]}, Operation{Answer: KindViewChecked}},
	KindSuggestView:  {message{"SuggestView", empty[SuggestView]}, Operation{Answer: KindViewSuggested}},
	KindViewFeed:     {message{"ViewFeed", empty[ViewFeed]}, Operation{Answer: KindFeedPage, Lasts: true}},

	KindErase:    {message{"Erase", empty[Erase]}, Operation{Answer: KindErased, Changes: true, Lasts: true}},
	KindErasures: {message{"Erasures", empty[Erasures]}, Operation{Answer: KindEnd, List: KindErasureList}},

	KindEraseWithin:  {message{"EraseWithin", empty[EraseWithin]}, Operation{Answer: KindErased, Changes: true, Lasts: true}},
	KindEraseStreams: {message{"EraseStreams", empty[EraseStreams]}, Operation{Answer: KindErased, Changes: true, Lasts: true}},

	KindDeploy:            {message{"Deploy", empty[Deploy]}, Operation{Answer: KindChanged, Changes: true, IgnoresCancel: true}},
	KindUpdateGroupFilter: {message{"UpdateGroupFilter", defineGroup}, Operation{Answer: KindChanged, Changes: true, IgnoresCancel: true}},

	KindSlowQueries: {message{"SlowQueries", plain}, Operation{Answer: KindSlowQueriesAre}},
	KindUnsettled:   {message{"Unsettled", empty[Unsettled]}, Operation{Answer: KindUnsettledAre}},
	KindOutstanding: {message{"Outstanding", empty[Outstanding]}, Operation{Answer: KindOutstandingIs}},
	KindRedeliver:   {message{"Redeliver", empty[Redeliver]}, Operation{Answer: KindRedelivered, Changes: true, Lasts: true}},

	KindClock:        {message{"Clock", plain}, Operation{Answer: KindClockIs}},
	KindAdvanceClock: {message{"AdvanceClock", empty[AdvanceClock]}, Operation{Answer: KindClockIs, Changes: true, Lasts: true}},
	KindWaitIdle:     {message{"WaitIdle", empty[WaitIdle]}, Operation{Answer: KindIdleIs, Lasts: true}},

	KindCheckTypes: {message{"CheckTypes", empty[CheckTypes]}, Operation{Answer: KindTypesChecked}},
}

// others has the kinds that start no call: answers, and the messages of the connection.
var others = [256]message{
	KindHello:            {"Hello", empty[Hello]},
	KindWelcome:          {"Welcome", empty[Welcome]},
	KindError:            {"Error", empty[Error]},
	KindPing:             {"Ping", plain},
	KindPong:             {"Pong", plain},
	KindGoodbye:          {"Goodbye", plain},
	KindCancel:           {"Cancel", plain},
	KindCredit:           {"Credit", empty[Credit]},
	KindEnd:              {"End", plain},
	KindAppended:         {"Appended", empty[Appended]},
	KindEvents:           {"Events", empty[Events]},
	KindStreamInfo:       {"StreamInfo", empty[StreamInfo]},
	KindStreamList:       {"StreamList", empty[StreamList]},
	KindChanged:          {"Changed", empty[Changed]},
	KindHeadAt:           {"HeadAt", empty[HeadAt]},
	KindResolved:         {"Resolved", empty[Resolved]},
	KindStatsAre:         {"StatsAre", empty[Stats]},
	KindCallerIs:         {"CallerIs", empty[CallerIs]},
	KindConnectionList:   {"ConnectionList", empty[ConnectionList]},
	KindSnapshotList:     {"SnapshotList", empty[SnapshotList]},
	KindStatusIs:         {"StatusIs", empty[ClusterStatus]},
	KindDone:             {"Done", plain},
	KindProgress:         {"Progress", empty[Progress]},
	KindVerified:         {"Verified", empty[Report]},
	KindCounted:          {"Counted", empty[Counted]},
	KindScavenged:        {"Scavenged", empty[Scavenged]},
	KindBucketEffects:    {"BucketEffects", empty[BucketEffects]},
	KindPurged:           {"Purged", empty[Purged]},
	KindMarks:            {"Marks", empty[Marks]},
	KindStillDue:         {"StillDue", empty[StillDue]},
	KindScheduleIs:       {"ScheduleIs", empty[ScheduleIs]},
	KindScheduleList:     {"ScheduleList", empty[ScheduleList]},
	KindScheduleStatusIs: {"ScheduleStatusIs", empty[ScheduleStatusIs]},
	KindGroupList:        {"GroupList", empty[GroupList]},
	KindGroupInfo:        {"GroupInfo", empty[GroupInfo]},
	KindDeliveries:       {"Deliveries", empty[Deliveries]},
	KindParkedList:       {"ParkedList", empty[ParkedList]},
	KindRewound:          {"Rewound", empty[Rewound]},
	KindLoaded:           {"Loaded", empty[Loaded]},
	KindDefined:          {"Defined", empty[Defined]},
	KindDefinitionList:   {"DefinitionList", empty[DefinitionList]},
	KindFaults:           {"Faults", empty[Faults]},
	KindStateIs:          {"StateIs", empty[StateIs]},
	KindDiffIs:           {"DiffIs", empty[DiffIs]},
	KindBlameIs:          {"BlameIs", empty[BlameIs]},
	KindBisected:         {"Bisected", empty[Bisected]},
	KindBackupBegins:     {"BackupBegins", empty[BackupBegins]},
	KindBackupPart:       {"BackupPart", empty[BackupPart]},
	KindSQLRows:          {"SQLRows", empty[SQLRows]},
	KindSQLAnswer:        {"SQLAnswer", empty[SQLAnswer]},
	KindViewList:         {"ViewList", empty[ViewList]},
	KindFailureList:      {"FailureList", empty[FailureList]},
	KindViewChecked:      {"ViewChecked", empty[ViewChecked]},
	KindViewSuggested:    {"ViewSuggested", empty[ViewSuggested]},
	KindFeedPage:         {"FeedPage", empty[FeedPage]},
	KindSlowQueriesAre:   {"SlowQueriesAre", empty[SlowQueriesAre]},
	KindUnsettledAre:     {"UnsettledAre", empty[UnsettledAre]},
	KindOutstandingIs:    {"OutstandingIs", empty[OutstandingIs]},
	KindRedelivered:      {"Redelivered", empty[Redelivered]},
	KindErased:           {"Erased", empty[Erased]},
	KindErasureList:      {"ErasureList", empty[ErasureList]},
	KindClockIs:          {"ClockIs", empty[ClockIs]},
	KindIdleIs:           {"IdleIs", empty[IdleIs]},
	KindTypesChecked:     {"TypesChecked", empty[TypesChecked]},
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

// message returns the zero value for an unknown kind.
func (k Kind) message() message {
	if request := operations[k].message; request.name != "" {
		return request
	}
	return others[k]
}

// Kinds returns every kind, in order of number.
func Kinds() []Kind {
	var all []Kind
	for k := range len(others) {
		if Kind(k).message().name != "" {
			all = append(all, Kind(k))
		}
	}
	return all
}

func (k Kind) String() string {
	if name := k.message().name; name != "" {
		return name
	}
	return fmt.Sprintf("Kind(%d)", uint8(k))
}
