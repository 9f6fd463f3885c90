// Package spelling finds names that look the same and are not.
package spelling

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/firndb/firn"
)

// Explain names the stream that was probably meant where one was not found:
// é can be one character or two (files from macOS), and both look the same.
func Explain(ctx context.Context, db firn.Store, err error) error {
	var missing *firn.Error
	if !errors.Is(err, firn.ErrNotFound) || !errors.As(err, &missing) {
		return err
	}
	for _, form := range []norm.Form{norm.NFC, norm.NFD} {
		name := form.String(missing.Stream)
		if name == missing.Stream {
			continue
		}
		if info, lookErr := db.Stream(ctx, name, firn.Point{}); lookErr != nil || info.State != firn.Live {
			continue
		}
		named := *missing
		quoted := strings.ReplaceAll(strings.Trim(strconv.QuoteToASCII(name), `"`), "'", `\'`)
		named.Message += fmt.Sprintf(" (one that looks the same exists, with accents written as other characters: in bash $'%s')", quoted)
		return &named
	}
	return err
}
