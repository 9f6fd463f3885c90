package flags

import (
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/shell"
)

// NotJSON returns the error for a flag's value that is not JSON, with the most likely remedy.
func NotJSON(flag, text string) error {
	hint := `for a JSON string, put double quotes inside the shell's quotes: '"text"'`
	if path, ok := strings.CutPrefix(text, "@"); ok && path != "" {
		hint = fmt.Sprintf(`to pass a file, use %s "$(cat %s)"`, flag, shell.Quote(path))
	} else if strings.IndexAny(strings.TrimSpace(text), "{[") == 0 {
		hint = `keys and strings need double quotes, as in '{"a":"b"}'`
		if strings.Contains(text, `"`) {
			hint = "check its brackets and commas, and that all keys and strings have double quotes"
		}
	}
	return firn.Errorf(firn.ErrInvalid, "%s %.64q is not JSON; %s", flag, text, hint)
}
