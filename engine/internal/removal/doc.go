// Package removal builds the batch that removes scavenged events from a sealed layer.
package removal
