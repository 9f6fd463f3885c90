package reference

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/firndb/firn/server/wire"
)

var (
	bodyLayout   = regexp.MustCompile(`(?m)^\t(\[.*(?:\n\t .*)*|the fields of .*)`)
	namedLayout  = regexp.MustCompile(`(?m)^\t([a-z ]+) = ((?:\[|array of ).*(?:\n\t .*)*)`)
	layoutInPage = regexp.MustCompile("`([a-z ]+)` =(\\s)`[^`]+`")
)

// TestProtocolPage writes the table of messages, and each layout that the text shows as `name` = `[…]`.
func TestProtocolPage(t *testing.T) {
	const name = "docs/internals/formats/protocol.md"
	files := parsePackage(t, "server/wire")
	layouts := map[string]string{}
	for _, comment := range nodes[*ast.CommentGroup](files...) {
		for _, match := range namedLayout.FindAllStringSubmatch(comment.Text(), -1) {
			if layouts[match[1]] != "" {
				t.Errorf("package wire has two layouts with the name %q", match[1])
			}
			layouts[match[1]] = oneLine(match[2])
		}
	}
	notShown := maps.Clone(layouts)
	page := layoutInPage.ReplaceAllStringFunc(read(t, name), func(shown string) string {
		match := layoutInPage.FindStringSubmatch(shown)
		if layouts[match[1]] == "" {
			t.Errorf("%s shows the layout %q, which no comment in package wire has", name, match[1])
		}
		delete(notShown, match[1])
		return fmt.Sprintf("`%s` =%s`%s`", match[1], match[2], layouts[match[1]])
	})
	for layout := range notShown {
		t.Errorf("write `%s` = `…` where %s explains that layout", layout, name)
	}
	keepCurrent(t, name, fill(t, page, "messages", messageTable(t, files)))
}

func messageTable(t *testing.T, files []*ast.File) string {
	comments := map[string]string{}
	for _, spec := range nodes[*ast.ValueSpec](files...) {
		comments[spec.Names[0].Name] = oneLine(spec.Comment.Text())
	}
	declared := typesOf(files)
	table := "| Kind | Name | Sent by | Body | Call ends with |\n|---|---|---|---|---|\n"
	for _, k := range wire.Kinds() {
		comment := comments["Kind"+k.String()]
		sender, _, _ := strings.Cut(comment, " ")
		sentBy := map[string]string{"C": "C", "N": "N", "CN": "both"}[sender]
		doc := declared[reflect.TypeOf(wire.New(k)).Elem().Name()].doc
		if _, own, found := strings.Cut(doc, "\t"+k.String()+": "); found { // kinds that share a type can differ
			doc = "\t" + own
		}
		body := oneLine(bodyLayout.FindString(doc))
		if sentBy == "" || body == "" {
			t.Errorf("%v needs its sender in the comment of its kind, and a layout in that of its type", k)
		}
		if strings.HasPrefix(body, "[") {
			body = "`" + body + "`"
		}
		_, frames, _ := strings.Cut(comment, "→ ")
		table += row(strconv.Itoa(int(k)), k.String(), sentBy, body, answers(t, k, sender, frames))
	}
	return table
}

// answers returns the frames that answer a message. A kind's comment has them if its operation does not.
func answers(t *testing.T, k wire.Kind, sender, frames string) string {
	op := k.Operation()
	startsCall := sender == "C" && !slices.Contains([]wire.Kind{wire.KindHello, wire.KindCancel, wire.KindCredit}, k)
	switch {
	case startsCall != (op.Answer != 0):
		t.Errorf("%v must have a row among the operations if it starts a call, and only then", k)
	case !startsCall:
	case frames != "" && !strings.HasSuffix(strings.Split(frames, ", or ")[0], op.Answer.String()):
		t.Errorf("the comment of %v has the answer %q, but its operation ends with %v", k, frames, op.Answer)
	case op.List != 0:
		return fmt.Sprintf("%v …, %v", op.List, op.Answer)
	default:
		return cmp.Or(frames, op.Answer.String())
	}
	return frames
}

func row(cells ...string) string {
	return strings.ReplaceAll("| "+strings.Join(cells, " | ")+" |\n", "|  |", "| |")
}

// TestMetricsPage writes a section for each block of variables in table.go.
func TestMetricsPage(t *testing.T) {
	const name = "docs/generated/metrics.md"
	var sections []string
	for _, block := range nodes[*ast.GenDecl](parsePackage(t, "server/internal/metrics")...) {
		rows := ""
		for _, spec := range block.Specs {
			rows += metricRow(t, spec)
		}
		if rows != "" {
			sections = append(sections, "## "+block.Doc.Text()+"\n| Name | Type | Description |\n|---|---|---|\n"+rows)
		}
	}
	keepCurrent(t, name, fill(t, read(t, name), "metrics", strings.Join(sections, "\n")))
}

var link = regexp.MustCompile(`\[([^]]+)]\([^)]+\)`)

// metricRow returns "" if spec declares no metric. Links in its comment replace those words of its help.
func metricRow(t *testing.T, spec ast.Spec) string {
	variable, ok := spec.(*ast.ValueSpec)
	if !ok || len(variable.Values) == 0 {
		return ""
	}
	call, ok := variable.Values[0].(*ast.CallExpr)
	if !ok || !slices.Contains([]string{"gauge", "counter", "histogram"}, types.ExprString(call.Fun)) {
		return ""
	}
	name, help := strings.Trim(types.ExprString(call.Args[0]), `"`), strings.Trim(types.ExprString(call.Args[1]), `"`)
	for _, match := range link.FindAllStringSubmatch(variable.Comment.Text(), -1) {
		if !strings.Contains(help, match[1]) {
			t.Errorf("the help of %s lacks the words of the link %s", name, match[0])
		}
		help = strings.Replace(help, match[1], match[0], 1)
	}
	return row("`"+name+"`", types.ExprString(call.Fun), strings.TrimSuffix(help, "."))
}

var (
	// taskName finds the name of a task, and the comment above the line on which the task begins.
	taskName    = regexp.MustCompile(`(?m)((?:^\t+//.*\n)*)^\t+[^/\n]*(?:task\.Task\{\s*Name: +|WhileLeading\(|newTask\()"([\w-]+)"`)
	taskComment = regexp.MustCompile(`^(Node|Replica|Term) task: (.+?)\.(?: If it fails: (.+)\.)?$`)
)

// TestTasksPage writes one table for the tasks in backup, and one for all others.
func TestTasksPage(t *testing.T) {
	const name = "docs/generated/tasks.md"
	page := fill(t, read(t, name), "tasks", taskTable(t, "server", "replication"))
	keepCurrent(t, name, fill(t, page, "backup tasks", taskTable(t, "backup")))
}

func taskTable(t *testing.T, dirs ...string) string {
	rows := map[string]string{} // by scope and name
	for _, dir := range dirs {
		err := fs.WalkDir(os.DirFS(root), dir, func(file string, _ fs.DirEntry, err error) error {
			if err != nil || !isSource(file) {
				return err
			}
			source := read(t, file)
			if !strings.Contains(source, module+`/internal/task"`) {
				return nil
			}
			for _, task := range taskName.FindAllStringSubmatch(source, -1) {
				text := taskComment.FindStringSubmatch(oneLine(strings.ReplaceAll(task[1], "\t//", "")))
				if text == nil {
					return fmt.Errorf("%s: the task %s needs a comment that matches %s", file, task[2], taskComment)
				}
				rows[text[1]+task[2]] = row("`"+task[2]+"`", strings.ToLower(text[1]), text[2], text[3])
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	table := "| Name | Scope | What it does | Effect of a failure |\n|---|---|---|---|\n"
	for _, key := range slices.Sorted(maps.Keys(rows)) {
		table += rows[key]
	}
	return table
}
