// Package protection words a refusal that both apply and the plan of a deployment give.
package protection

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/shell"
)

// RetentionError refuses a fold that would protect a category with a retention policy.
func RetentionError(fold string, p command.Protection) error {
	return firn.Errorf(firn.ErrInvalid, "the fold %s cannot %s while the category has a retention policy; remove the policy first: firn limit --category %s --max-age none --max-count none",
		fold, p.Describe(), shell.Quote(p.Category))
}
