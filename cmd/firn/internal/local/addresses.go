package local

import (
	"github.com/firndb/firn/internal/loopback"
	"github.com/firndb/firn/server"
)

// FreeAddresses reserves loopback addresses for n nodes, until this process ends.
func FreeAddresses(n int) ([]server.Addresses, error) {
	places := make([]server.Addresses, n)
	for i := range places {
		for _, field := range []*string{&places[i].Client, &places[i].Peer, &places[i].HTTP} {
			address, _, err := loopback.Reserve()
			if err != nil {
				return nil, err
			}
			*field = address
		}
	}
	return places, nil
}
