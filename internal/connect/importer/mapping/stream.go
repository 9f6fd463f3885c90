package mapping

import (
	"cmp"
	"strings"
	"unicode"

	"github.com/firndb/firn"
)

const (
	streamOfNone = "all" // for events that have no stream at their source
	bareGUIDNote = "the stream's name is a bare GUID, so reads by category will not find it; --category NAME puts NAME- in front of such names"
)

// stream sets the event's stream.
func (c *conversion) stream() error {
	name, err := c.name(fieldStream)
	if c.layout.system == axon5 && c.text(fieldStream) == "" {
		c.warn("the event belongs to no aggregate; it goes into the stream " + streamOfNone)
		c.event.Stream = streamOfNone
		return nil
	}
	if err != nil {
		return err
	}
	aggregate := c.text(fieldAggregate)
	if aggregate != "" {
		c.keep(fieldAggregate)
	}
	// In a table of one's own, order 1 and customer 1 are different streams.
	if aggregate != "" && (isGUID(name) || c.is(generic) && firn.Category(name) == "") {
		name = cmp.Or(categoryOf(aggregate), "stream") + "-" + name
	} else {
		name = c.categorise(name, aggregate)
	}
	if isGUID(name) && !c.is(firnRead) {
		c.warn(bareGUIDNote)
	}
	if tenant := c.tenant(); tenant != "" {
		name += tenant // two tenants can have streams with the same id
		c.keep(fieldTenant)
	}
	if c.is(marten) && c.isArchivedAndReused() {
		name += archivedSuffix
		c.warn("an archived stream has the id of a live one, so its name ends with " + archivedSuffix)
	}
	c.event.Stream = name
	if firn.IsSystem(name) {
		return c.wrong(fieldStream, needs("", "%.64q begins with '$', which is reserved for system streams", name))
	}
	if err := firn.CheckStreamName(name); err != nil {
		c.event.Stream = name[:min(len(name), firn.StreamNameBytesMax)] // the progress stores it
		return c.wrong(fieldStream, err)
	}
	return nil
}

func isGUID(name string) bool {
	_, ok := parseGUID(name)
	return ok
}

// categoryOf returns the category for an aggregate's type: bank_account for Shop.BankAccount.
func categoryOf(aggregate string) string {
	aggregate, _, _ = strings.Cut(aggregate, ",") // .NET adds the assembly
	var b strings.Builder
	var before rune
	for _, r := range aggregate[strings.LastIndexAny(aggregate, `.:\+$`)+1:] {
		if unicode.IsUpper(r) && unicode.IsLower(before) {
			b.WriteByte('_')
		}
		if before = r; r == '-' {
			r = '_'
		}
		b.WriteRune(unicode.ToLower(r))
	}
	return b.String()
}
