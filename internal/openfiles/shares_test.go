package openfiles

import "testing"

func TestSharesLeaveRoomForTheLog(t *testing.T) {
	for limit := 300; limit <= 1<<20; limit += 1 + limit/50 {
		s := Divide(limit)
		if left := limit - s.Tables - s.Answers - s.Peers - s.Clients - s.Excess; left < 128 {
			t.Fatalf("a limit of %d leaves %d: %+v", limit, left, s)
		}
	}
	for limit, clients := range map[int]int{1024: 439, 65536: 59671} { // as in docs/reference/limits.md
		if got := Divide(limit).Clients; got != clients {
			t.Errorf("a limit of %d allows %d connections, want %d", limit, got, clients)
		}
	}
}
