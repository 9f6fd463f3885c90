package issuers

import (
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn/internal/certificate"
	"github.com/firndb/firn/internal/encoding/rawjson"
)

func (r *fileReader) users(n *yaml.Node, issuer string) (all []mapping) {
	for _, item := range r.list(n, "users") {
		if last := len(all) - 1; last >= 0 && len(all[last].when) == 0 {
			r.Fault(item, "this entry is unreachable, because the previous one has no when and matches every token; move that one to the end")
		}
		all = append(all, r.mapping(item, issuer))
	}
	return all
}

func (r *fileReader) mapping(n *yaml.Node, issuer string) mapping {
	f := r.fields(n, "an entry of users", "user", "when?", "tenant?", "subject?", "allow-anyone?", "allow-email?")
	m := mapping{user: r.text(f["user"], "user"), subject: defaultSubject}
	m.allowsAnyone, m.allowsEmail = r.flag(f["allow-anyone"], "allow-anyone"), r.flag(f["allow-email"], "allow-email")
	if when := f["when"]; when != nil {
		if when.Kind == yaml.MappingNode && len(when.Content) == 0 {
			r.Fault(when, "when is empty; add a claim, or omit when to match every token")
		}
		for _, e := range r.Entries(when, "when") {
			m.when = append(m.when, r.condition(e.At, e.Value))
		}
	}
	if f["tenant"] != nil {
		m.tenant = r.claim(f["tenant"])
	}
	if subject := f["subject"]; subject != nil && subject.Value == "none" {
		m.subject = rawjson.Pointer{}
	} else if subject != nil {
		m.subject = r.claim(subject)
	}
	if m.user != "" {
		r.checkUser(f["user"], &m, issuer)
	}
	return m
}

func (r *fileReader) condition(claim, values *yaml.Node) condition {
	c, what := condition{claim: r.claim(claim)}, "the value of "+claim.Value
	for _, n := range r.oneOrList(values, what) {
		value := r.text(n, what)
		if n.Tag == "!!bool" {
			value = strings.ToLower(value)
		}
		c.values = append(c.values, value)
	}
	return c
}

func (r *fileReader) checkUser(n *yaml.Node, m *mapping, issuer string) {
	if err := (certificate.Subject{Kind: certificate.User, Name: m.user}).Check(); err != nil {
		r.Fault(n, "%v", err)
	}
	hasTenant := !m.tenant.IsRoot()
	switch other, named := r.issuerOf[m.user]; {
	case named && other != issuer:
		r.Fault(n, "the issuer %s names the user %s too, so their subjects and tenants could be confused; give each issuer its own users", other, m.user)
	case named && r.file.tenants[m.user] != hasTenant:
		r.Fault(n, "the user %s is named both with and without a tenant; use two users", m.user)
	}
	r.issuerOf[m.user], r.file.tenants[m.user] = issuer, hasTenant
	if allows, named := r.file.allowsEmail[m.user]; allows || !named {
		r.file.allowsEmail[m.user] = m.allowsEmail
	}
}
