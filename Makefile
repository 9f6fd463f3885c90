# Short names for what CONTRIBUTING.md and docs/internals/testing.md describe.
.PHONY: build test test-all demo lint gate long release

build test test-all demo: export CGO_ENABLED ?= 0

build:
	go build ./cmd/firn

test:
	go test ./...

test-all:
	go test -tags integration -timeout 30m ./...

demo:
	go run ./cmd/firn demo

lint:
	.ci/run lint

gate:
	.ci/run

long:
	.ci/long

release:
	deploy/release
