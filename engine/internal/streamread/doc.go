// Package streamread reads the events of one stream, layer by layer.
package streamread
