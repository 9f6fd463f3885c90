package main

import "github.com/firndb/firn/deploy/pack/internal/language"

func (b *binary) server() language.Server {
	return language.Server{
		Release: language.Release{Version: b.version, Date: b.committed},
		OS:      b.os, Arch: b.arch, Program: b.program.Data, Licenses: b.licenses,
	}
}
