// Package web is the HTTP server: for people and programs without a client, for
// load balancers and for Prometheus. docs/guides/http.md is its manual, and
// openapi.yaml describes it to programs. internal/testing/reference generates that file.
//
//	     /v1/…                    the whole store with JSON objects; see package rest
//	POST /streams/{name}          append CloudEvents, or JSON
//	GET  /streams/{name}          read a stream, or follow it
//	GET  /all                     read everything, or follow it
//	GET  /categories/{category}   read a category, or follow it
//	GET  /health/live             200 as long as the process can answer
//	GET  /health/ready            200 when linearizable calls can be answered here, else 503 with the reason
//	GET  /metrics                 Prometheus text format; docs/generated/metrics.md lists the names
//	GET  /openapi.json, .yaml     description of this API for programs
//
// Each request has a goroutine of net/http. Its memory is limited: a body by
// its own limit and by a budget that all requests share, an answer by one
// buffer, which is written before the next event is read. A client that does
// not read its answer is disconnected after a while.
package web
