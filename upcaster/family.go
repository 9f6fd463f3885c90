package upcaster

import (
	"slices"
)

// family has the forms, which are stored types and versions, that are all read as the same one.
// At most one step starts at a form, so they make a tree.
type family struct {
	today typeVersion
	steps []*step // each comes before those that lead to it
}

func (s *step) source() typeVersion { return typeVersion{s.typ, s.from} }
func (s *step) result() typeVersion { return typeVersion{s.becomes(), s.to} }

// familiesOf groups steps by the form in which they end.
func familiesOf(steps []*step) (all []family) {
	into, continues := map[typeVersion][]*step{}, map[typeVersion]bool{}
	for _, s := range steps {
		into[s.result()], continues[s.source()] = append(into[s.result()], s), true
	}
	take := func(form typeVersion) []*step {
		taken := into[form]
		delete(into, form)
		return taken
	}
	for _, s := range steps {
		if continues[s.result()] || into[s.result()] == nil {
			continue
		}
		f := family{today: s.result(), steps: take(s.result())}
		for i := 0; i < len(f.steps); i++ {
			f.steps = append(f.steps, take(f.steps[i].source())...)
		}
		all = append(all, f)
	}
	return all
}

func (f *family) forms() []typeVersion {
	forms := []typeVersion{f.today}
	for _, s := range f.steps {
		forms = append(forms, s.source())
	}
	return forms
}

// reuse returns a step that gives a path to another field than it had in an earlier version of
// the type, or nil.
func (f *family) reuse(typ string, p path) *step {
	var movedTo path // where the field is that had the path first; "": it has it still
	for _, s := range slices.Backward(f.steps) {
		for _, o := range s.outline {
			if o.kind != renameOp && o.kind != moveOp {
				continue
			}
			from, to := path(o.path.String()), path(o.to.String())
			leaves, arrives := s.typ == typ && p.startsWith(from), s.becomes() == typ && p.startsWith(to)
			switch {
			case movedTo.startsWith(from):
				if movedTo = to + movedTo.after(from.depth()); movedTo == p {
					movedTo = ""
				}
			case leaves && movedTo == "":
				movedTo = to + p.after(from.depth())
			case leaves && movedTo != to+p.after(from.depth()), arrives && movedTo != "":
				return s
			}
		}
	}
	return nil
}

// trace says where some fields are in each form, and what was lost on the way there.
type trace struct {
	places map[typeVersion][]place
	losses map[typeVersion][]loss
}

// trace follows places from the forms for which they are declared to today's form, and from there
// back to all forms. Losses end at a settled form, whose own rules say what is personal.
func (f *family) trace(places []place, declared, settled func(typeVersion) bool) trace {
	t := trace{map[typeVersion][]place{}, map[typeVersion][]loss{}}
	for _, form := range f.forms() {
		if declared(form) {
			t.places[form] = slices.Clone(places)
		}
	}
	pass := func(s *step, forward bool, from, to typeVersion) {
		found, losses := cross(s, forward, t.places[from])
		for _, p := range found {
			t.places[to] = addPlace(t.places[to], p)
		}
		if settled(to) {
			return
		}
		for _, l := range slices.Concat(losses, t.losses[from]) {
			returns := !forward && l.forward && l.step == s
			known := slices.ContainsFunc(t.losses[to], func(o loss) bool { return o.step == l.step && o.place == l.place })
			if !returns && !known && len(t.losses[to]) < placesMax*len(places) {
				t.losses[to] = append(t.losses[to], l)
			}
		}
	}
	for _, s := range slices.Backward(f.steps) {
		pass(s, true, s.source(), s.result())
	}
	for _, s := range f.steps {
		pass(s, false, s.result(), s.source())
	}
	return t
}
