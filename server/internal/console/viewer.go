package console

import (
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// viewer decides only what pages offer. The API decides what is allowed.
type viewer struct {
	Name        string // "": the store is open
	HasToken    bool
	ReadOnly    bool
	Admin       bool
	SeesFigures bool
	MayErase    bool
	Operates    bool

	// Negative, so that the page of an error before signing in has its navigation.
	NoEvents, NoGroups, NoSchedules, NoDefinitions, NoAppends bool

	rules firn.Rules
	until time.Time // the end of the token; zero: it has none
}

func (w *viewer) may(right firn.Rights, stream string) bool {
	covers := func(r firn.Rule) bool { return r.Rights&right != 0 && strings.HasPrefix(stream, r.Prefix) }
	return w.Admin || slices.ContainsFunc(w.rules.Allow, covers) && !slices.ContainsFunc(w.rules.Deny, covers)
}

// maySome reports whether a right covers any streams with a prefix.
func (w *viewer) maySome(right firn.Rights, prefix string) bool {
	isWithin := func(r firn.Rule) bool { return strings.HasPrefix(r.Prefix, prefix) && w.may(right, r.Prefix) }
	return w.may(right, prefix) || slices.ContainsFunc(w.rules.Allow, isWithin)
}

// widestPrefix returns the shortest prefix of a stream's name under which a right covers all streams.
func (w *viewer) widestPrefix(right firn.Rights, stream string) (string, bool) {
	for n := range len(stream) + 1 {
		denies := func(r firn.Rule) bool { return r.Rights&right != 0 && strings.HasPrefix(r.Prefix, stream[:n]) }
		if w.Admin || w.may(right, stream[:n]) && !slices.ContainsFunc(w.rules.Deny, denies) {
			return stream[:n], true
		}
	}
	return "", false
}

// mayEverywhere reports whether a right covers all streams.
func (w *viewer) mayEverywhere(right firn.Rights) bool {
	_, ok := w.widestPrefix(right, "")
	return ok
}

// seesAllConcerns reports whether the API tells the viewer of all groups, views and schedules.
func (w *viewer) seesAllConcerns() bool {
	seesSchedules := w.SeesFigures || w.mayEverywhere(firn.RightAppend)
	return seesSchedules && w.mayEverywhere(firn.RightRead)
}

func (w *viewer) mayAppend(stream string) bool {
	return !firn.IsSystem(stream) && w.may(firn.RightAppend, stream)
}

// mayChange reports whether the viewer may move, retry and cancel a schedule. Who may define sees others too.
func (w *viewer) mayChange(s *jsonapi.Schedule) bool {
	return !w.NoAppends && !slices.ContainsFunc(s.Streams, func(stream string) bool { return !w.may(firn.RightAppend, stream) })
}

func (v *visit) identify() error {
	c, err := get[jsonapi.Caller](v, "/v1/whoami")
	if err != nil {
		return err
	}
	v.head = v.readHead()
	may := func(rights ...string) bool {
		return c.Admin || slices.ContainsFunc(rights, func(right string) bool { return slices.Contains(c.Rights, right) })
	}
	plansSchedules := may("define") && may("read")
	v.viewer = viewer{
		Name: c.Name, HasToken: v.token != "", Admin: c.Admin, ReadOnly: !may("append", "delete", "consume", "operate", "erase"),
		SeesFigures: may("metrics"), NoEvents: !may("read"), NoGroups: !may("read", "consume", "define"),
		NoSchedules: !may("append") && !plansSchedules, NoDefinitions: !may("read", "append", "delete", "consume", "define"),
		NoAppends: !may("append"), MayErase: may("erase"), Operates: may("operate"), rules: firn.Rules{Allow: c.Allow, Deny: c.Deny}, until: c.Until,
	}
	return nil
}
