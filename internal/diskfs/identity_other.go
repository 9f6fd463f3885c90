//go:build !linux

package diskfs

func birthTime(string) int64 { return 0 }

func machineHash() string { return "" }
