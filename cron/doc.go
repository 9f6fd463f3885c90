// Package cron computes the times of a cron expression in a time zone, as Firn's recurring
// schedules do. Use it to preview an expression, or for [firn.MemoryOptions].
//
// This package may change in any release.
//
// A library parses the expression and searches the calendar. This package decides what happens when
// a zone changes its clocks:
//
//   - An expression for every hour of the day follows elapsed time, so it has no gap.
//   - Any other names times of day. Each occurs once, when the clock first reaches or passes it.
//
// It also adds the days 29L, 30L and 31L: that day, or the last one of a month that lacks it.
package cron
