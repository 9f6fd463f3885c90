//go:build integration && !race

package jq_test

const raceFactor = 1
