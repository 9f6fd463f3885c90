//go:build !linux

package diskfs

// birthTime is left out, because copies often keep it on macOS and Windows. The inode tells them apart.
func birthTime(string) int64 { return 0 }

func machineHash() string { return "" }
