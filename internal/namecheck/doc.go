// Package namecheck finds the types, fields and values that a condition names and nothing can produce.
// Such a condition fails nowhere: it is always true, or always false.
//
// A name is reported for one of three reasons only: a fold proves it impossible, the schemas of its events
// lack it, or nothing has it and something has a similar one. Any other unknown name may be that of events
// which are yet to come.
//
// [Declared] has the rule for types, wherever they are named. A [Checker] finds the names in jq
// expressions. Neither reads a store: the caller shows them the events that it reads anyway.
package namecheck
