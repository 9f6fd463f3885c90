//go:build integration && postgres

package main

import (
	"os"
	"testing"
)

func TestBenchViewsBesidePostgres(t *testing.T) {
	server := os.Getenv("FIRN_POSTGRES")
	if server == "" {
		t.Fatal("FIRN_POSTGRES is not set; .ci/run postgres starts a server and sets it")
	}
	const want = "firn:build-merge postgres:build-merge firn:build-jq postgres:build-jq firn:past firn:see postgres:see " +
		"firn:row postgres:row firn:page postgres:page firn:sum postgres:sum"
	if got := benchViews(t, "--postgres", server, "--parts", "build,see,query"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
