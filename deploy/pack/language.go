package main

import "github.com/firndb/firn/deploy/pack/internal/language"

func packServerWheel(b *binary) (file, error) { return b.server().Wheel() }
func packServerNPM(b *binary) (file, error)   { return b.server().NPM() }
func packClientWheel(b *binary) (file, error) { return b.server().PythonClient() }
func packClientNPM(b *binary) (file, error)   { return b.server().TypeScriptClient() }
func packServerMaven(b *binary) (file, error) { return b.server().Maven() }
func packClientMaven(b *binary) (file, error) { return b.server().JavaClient() }

func (b *binary) server() language.Server {
	return language.Server{
		Release: language.Release{Version: b.version, Date: b.committed},
		OS:      b.os, Arch: b.arch, Program: b.program.Data, Licenses: b.licenses,
	}
}
