package importer

import (
	"errors"
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/fixedtext"
)

// KeepTimeAdvice says how to keep times, after the store's own events have prevented it.
const KeepTimeAdvice = "to keep the times, import into a new store before anything else writes to it: users, groups, folds and --audit all do. " +
	"firn serve --require-users --admin-token-file FILE protects it meanwhile; import with --token-file FILE"

// ExplainBeforeStore adds the usual cause to an error about a moment before the store's first
// event. It returns other errors as they are.
func ExplainBeforeStore(err error) error {
	if !errors.Is(err, firn.ErrBeforeStore) || !strings.Contains(err.Error(), fixedtext.StoreBegins) {
		return err
	}
	return fmt.Errorf("%w; imported events have the time of their import, unless they were imported into an empty store with firn import --keep-time", err)
}
