package language

import "testing"

func TestVersionsOfRegistries(t *testing.T) {
	for _, c := range []struct{ version, python, maven, tree string }{
		{"1.2.0", "1.2.0", "1.2.0", "v1.2.0"},
		{"1.2.0-rc.1", "1.2.0rc1", "1.2.0-rc.1", "v1.2.0-rc.1"},
		{"1.2.0-dev.20260102030405.g0abc", "1.2.0.dev20260102030405+g0abc", "1.2.0-alpha.20260102030405.g0abc", "0abc"},
		{"1.2.0-rc.1-dev.20260102030405.g0abc", "1.2.0rc1.dev20260102030405+g0abc", "1.2.0-rc.1-alpha.20260102030405.g0abc", "0abc"},
	} {
		r := Release{Version: c.version}
		if r.pythonVersion() != c.python || r.mavenVersion() != c.maven || r.tree() != home+"/blob/"+c.tree+"/" {
			t.Errorf("%s is %s for pip and %s for Maven, at %s; want %v", c.version, r.pythonVersion(), r.mavenVersion(), r.tree(), c)
		}
	}
}
