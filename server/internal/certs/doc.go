// Package certs provides the TLS configuration of a node's ports.
//
//	certificates, err := certs.Open(dir, "n1", connections, logger)
//	go runner.Run(ctx, task.Node, certificates.Task())
//	tls.Server(conn, certificates.Clients("http/1.1"))
//
// It reads the certificate files again when they change while the node runs
// (package internal/certificate has their names). Existing connections keep the
// certificates that they started with. Files that cannot be used are ignored,
// and the previous ones stay in use.
//
// Package security decides which user a certificate belongs to.
package certs
