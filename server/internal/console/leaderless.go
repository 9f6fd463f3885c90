package console

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// evenWithoutLeader makes a page from this node's own data if no leader answers. Every route that the
// page calls with get must take the parameter local.
func evenWithoutLeader(show handler) handler {
	return func(v *visit) (answer, error) {
		_, err := get[jsonapi.Head](v, "/v1/head", briefly)
		v.leaderless = isAny(err, firn.ErrUnavailable, firn.ErrNotLeader, firn.ErrTimeout)
		return show(v)
	}
}
