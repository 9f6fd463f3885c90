package tcp

import "github.com/firndb/firn/server/wire"

func (j job) copy(m *wire.Copy) (wire.Message, error) {
	writes := make([]wire.Write, len(m.Parts))
	for i, p := range m.Parts {
		writes[i] = wire.Write{Stream: p.Stream, Records: [][]byte{p.Record}}
	}
	if err := checkAppend(writes, &j.conn.limits); err != nil {
		return nil, err
	}
	p, err := j.conn.server.backend.Copy(j.ctx(), m.Parts)
	return &wire.Changed{Position: p}, err
}
