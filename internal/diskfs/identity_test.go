package diskfs

import "testing"

func TestIsCopyOf(t *testing.T) {
	was := Identity{"/a", 1, 2, 3, "m"}
	for name, test := range map[string]struct {
		now    Identity
		isCopy bool
	}{
		"renamed":               {Identity{"/b", 1, 2, 3, "m"}, false},
		"mounted again":         {Identity{"/a", 9, 9, 3, "m"}, false},
		"in a container":        {Identity{"/a", 1, 2, 0, ""}, false},
		"copied to its inode":   {Identity{"/a", 1, 2, 9, "m"}, true},
		"copied, without times": {Identity{"/a", 1, 9, 0, "m"}, true},
		"a mounted snapshot":    {Identity{"/b", 9, 2, 3, "m"}, true},
		"a cloned machine":      {Identity{"/a", 1, 2, 3, "n"}, true},
	} {
		if got := test.now.IsCopyOf(was); got != test.isCopy {
			t.Errorf("%s: IsCopyOf is %v", name, got)
		}
	}
}
