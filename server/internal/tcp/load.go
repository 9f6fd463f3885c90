package tcp

import "github.com/firndb/firn/server/wire"

// load answers Load: with Loaded, then Events as far as the credit allows, then
// End.
func (j job) load(m *wire.Load) (wire.Message, error) {
	j.call.grant(m.Credit)
	loading, err := j.conn.server.backend.Load(j.call.ctx, m.Query)
	if err != nil {
		return nil, err
	}
	if err := j.beginBatch(); err != nil {
		return nil, err
	}
	found := wire.Loaded{
		Version: loading.Version, Revision: loading.Revision, Position: loading.Position, Open: loading.Open,
		Partial: loading.Partial, Snapshot: loading.Snapshot,
	}
	if err := j.endBatch(j.frame(&found)); err != nil {
		return nil, err
	}
	return j.send(loading.Records)
}
