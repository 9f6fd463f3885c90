// Package statusjson has the status of a cluster as JSON. It is not in jsonapi, because the
// packages that fold events import that, and must not depend on the TCP protocol.
package statusjson
