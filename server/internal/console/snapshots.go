package console

import "github.com/firndb/firn/internal/encoding/jsonapi"

type snapshotsView struct {
	jsonapi.SnapshotList
	Stream string
}

func showSnapshots(v *visit) (answer, error) {
	stream := v.param("stream")
	list, err := get[jsonapi.SnapshotList](v, "/v1/snapshots", params{"stream": stream})
	return page{template: "snapshots", data: snapshotsView{list, stream}, Title: "Snapshots of " + stream, Section: "streams"}, err
}
