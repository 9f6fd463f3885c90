package main

import (
	"errors"
	"fmt"
	"slices"

	"github.com/firndb/firn/deploy/pack/internal/language"
)

// chooseClients returns all clients but the named ones. It fails if one of them cannot be built here.
func chooseClients(without []string) ([]language.Client, error) {
	clients := slices.Clone(language.Clients)
	for _, name := range without {
		hasName := func(c language.Client) bool { return c.Name == name }
		if !slices.ContainsFunc(language.Clients, hasName) {
			return nil, fmt.Errorf("%q is not a client; use --without with python, typescript or java", name)
		}
		clients = slices.DeleteFunc(clients, hasName)
	}
	var missing []error
	for _, client := range clients {
		if err := client.CheckTools(); err != nil {
			missing = append(missing, fmt.Errorf("cannot build the %s client; %w, or add --without %[1]s", client.Name, err))
		}
	}
	return clients, errors.Join(missing...)
}

func (b *binary) server() language.Server {
	return language.Server{
		Release: language.Release{Version: b.version, Date: b.committed},
		OS:      b.os, Arch: b.arch, Program: b.program.Data, Licenses: b.licenses,
	}
}
