package mapping

import (
	"strconv"
	"strings"

	"github.com/firndb/firn"
)

const (
	martenDefaultTenant = "*DEFAULT*"
	archivedSuffix      = "~archived"

	// skippedType is the type of the empty event that keeps the revision of a skipped one. A
	// stream's revisions have no holes.
	skippedType = "marten_skipped"
)

// IsCompacted reports whether a type is that of the snapshot by which Marten replaces a stream's
// first events: Compacted<T>, with or without its namespace.
func IsCompacted(eventType string) bool {
	name, _, isGeneric := strings.Cut(strings.Replace(eventType, "`", "<", 1), "<")
	return isGeneric && strings.EqualFold(strings.TrimPrefix(name, "JasperFx.Events."), "Compacted")
}

// martenFile is what a mapper keeps about Marten's rows.
type martenFile struct {
	layout                        *layout
	archived, skipped, dotNetType int              // columns of that layout; -1: none
	uses                          map[string]idUse // by a stream's id and tenant
}

func (c *conversion) martenColumns() *martenFile {
	m := &c.marten
	if columns := c.layout.columns; m.layout != c.layout {
		m.layout, m.archived, m.skipped, m.dotNetType = c.layout, indexOf(columns, "is_archived"), indexOf(columns, "is_skipped"), indexOf(columns, "mt_dotnet_type")
	}
	return m
}

// cell returns the text in a column; -1 is an empty one.
func (c *conversion) cell(column int) string {
	if column < 0 || column >= len(c.row.Values) {
		return ""
	}
	return strings.TrimSpace(c.row.Values[column].Text)
}

func (c *conversion) isSet(column int) bool {
	text := strings.ToLower(c.cell(column))
	return text == "t" || text == "true" || text == "1"
}

// tenant returns what follows the names of a tenant's streams and tags; "": there is no tenant.
func (c *conversion) tenant() string {
	if tenant := c.text(fieldTenant); tenant != "" && tenant != martenDefaultTenant {
		return "@" + tenant
	}
	return ""
}

// idUse has the versions that a file gives a stream's id; 0: none. If live events only continue
// the archived ones, they are one stream.
type idUse struct{ lastArchived, firstLive int64 }

// isArchivedAndReused reports whether the row's stream is archived, and a live one has the same
// id. Marten allows that if archived streams have their own partition. For a file, the answer is
// right once all its rows were seen.
func (c *conversion) isArchivedAndReused() bool {
	if c.row.Related != nil {
		return c.row.Related.IsReused
	}
	m := c.martenColumns()
	if m.archived < 0 {
		return false
	} else if m.uses == nil {
		m.uses = map[string]idUse{}
	}
	id, isArchived := c.text(fieldStream)+c.tenant(), c.isSet(m.archived)
	version, _ := strconv.ParseInt(c.text(fieldVersion), 10, 64) // a wrong one is refused later
	use := m.uses[id]
	if isArchived {
		use.lastArchived = max(use.lastArchived, version)
	} else if use.firstLive == 0 || version < use.firstLive {
		use.firstLive = version
	}
	m.uses[strings.Clone(id)] = use
	return isArchived && 0 < use.firstLive && use.firstLive <= use.lastArchived
}

// martenState applies what Marten has done to a row since it was appended.
func (c *conversion) martenState() {
	e, m := &c.event, c.martenColumns()
	e.Version.Compacted = IsCompacted(e.Draft.Type) || IsCompacted(c.cell(m.dotNetType))
	if !c.isSet(m.skipped) {
		return
	}
	e.StandsFor = "events that Marten has marked with is_skipped"
	e.Draft = firn.Draft{
		ID: firn.NameID(idNamespace, skippedType+" "+e.Draft.ID.String()), Type: skippedType, Data: []byte("{}"),
		Metadata: withKept(nil, c.kept), Occurred: e.Draft.Occurred,
	}
}

// tenantTags keeps the tags of a tenant apart from those of others, as Marten's queries do.
func (c *conversion) tenantTags() error {
	tags, tenant := c.event.Draft.Tags, c.tenant()
	if tenant == "" || len(tags) == 0 {
		return nil
	}
	for i := range tags {
		tags[i] += tenant
	}
	return firn.CheckTags(tags)
}
