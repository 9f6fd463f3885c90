package console

import (
	"slices"

	"github.com/firndb/firn/internal/jsonapi"
)

// viewer decides only what pages offer. The API decides what is allowed.
type viewer struct {
	Name        string // "": the store is open
	HasToken    bool
	ReadOnly    bool
	Admin       bool
	SeesFigures bool

	// Negative, so that the page of an error before signing in has its navigation.
	NoEvents, NoGroups, NoSchedules bool
}

func (v *visit) identify() error {
	c, err := get[jsonapi.Caller](v, "/v1/whoami")
	if err != nil {
		return err
	}
	may := func(rights ...string) bool {
		return c.Admin || slices.ContainsFunc(rights, func(right string) bool { return slices.Contains(c.Rights, right) })
	}
	v.viewer = viewer{
		Name: c.Name, HasToken: v.token != "", Admin: c.Admin, ReadOnly: !may("append", "delete", "consume", "operate"),
		SeesFigures: may("metrics"), NoEvents: !may("read"), NoGroups: !may("read", "consume"), NoSchedules: !may("append"),
	}
	return nil
}
