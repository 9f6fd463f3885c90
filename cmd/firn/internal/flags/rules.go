package flags

import (
	"slices"

	"github.com/spf13/pflag"

	"github.com/firndb/firn"
)

// Rules are the flags that give a user or a role its rules.
type Rules struct{ allow, deny []string }

// Add adds the flags.
func (o *Rules) Add(f *pflag.FlagSet) {
	f.StringArrayVar(&o.allow, "allow", nil, "rule that grants permissions, such as read,append:order- or metrics; may be repeated; use none for no allow rules")
	f.StringArrayVar(&o.deny, "deny", nil, "rule that denies permissions, such as all:payroll-, overriding every role and allow rule; may be repeated; use none for no deny rules")
}

// Parse returns the rules of each flag; nil if it was not given.
func (o *Rules) Parse() (allow, deny *[]firn.Rule, err error) {
	if allow, err = parseRules(o.allow); err == nil {
		deny, err = parseRules(o.deny)
	}
	return allow, deny, err
}

func parseRules(texts []string) (*[]firn.Rule, error) {
	if texts == nil {
		return nil, nil
	}
	var rules []firn.Rule
	if slices.Equal(texts, []string{"none"}) {
		return &rules, nil
	}
	for _, text := range texts {
		r, err := firn.ParseRule(text)
		if err != nil {
			return nil, err
		}
		rules = append(rules, r)
	}
	return &rules, nil
}

// Words returns the flags as they were given.
func (o *Rules) Words() []string {
	return append(repeat("--allow", o.allow), repeat("--deny", o.deny)...)
}

func repeat(flag string, values []string) (words []string) {
	for _, v := range values {
		words = append(words, flag, v)
	}
	return words
}
