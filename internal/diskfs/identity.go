package diskfs

import "path/filepath"

// Identity tells a directory from its copies, as far as the system can. Zero fields are not known.
type Identity struct {
	Path    string `json:"path"`
	Device  uint64 `json:"device,omitempty"`
	Inode   uint64 `json:"inode,omitempty"`
	Born    int64  `json:"born,omitempty"`    // when it was created, in ns since 1970
	Machine string `json:"machine,omitempty"` // a hash of the machine's id
}

// Identify returns the identity of a directory on the real disk.
func Identify(dir string) (id Identity, err error) {
	if dir, err = filepath.Abs(dir); err != nil {
		return id, err
	}
	if id.Path, err = filepath.EvalSymlinks(dir); err != nil {
		return id, err
	}
	id.Device, id.Inode = fileNumbers(id.Path)
	id.Born, id.Machine = birthTime(id.Path), machineHash()
	return id, nil
}

// IsCopyOf reports whether a directory is known to be another one than it was. Renaming it, or
// restarting its machine, does not make it so.
func (id Identity) IsCopyOf(was Identity) bool {
	isSameDevice := id.Device != 0 && id.Device == was.Device // the number may change with each mount
	switch {
	case differ(id.Machine, was.Machine):
		return true
	case id.Path != was.Path && !isSameDevice: // a snapshot of the volume, mounted beside it
		return true
	case id.Born != 0 && was.Born != 0: // inode numbers are reused, and some file systems do not keep them
		return id.Born != was.Born
	}
	return differ(id.Inode, was.Inode)
}

// differ reports whether two values are both known, and not equal.
func differ[T comparable](a, b T) bool {
	var unknown T
	return a != unknown && b != unknown && a != b
}
