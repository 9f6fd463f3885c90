//go:build integration

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// pagesRun lists the pages whose examples TestPages runs. The tutorial installs packages, so .ci/tutorial.py runs it.
var pagesRun = []string{
	"README.md",
	"docs/guides/audit-trail.md",
	"docs/guides/backups.md",
	"docs/guides/command-line.md",
	"docs/guides/configuration.md",
	"docs/guides/correcting-events.md",
	"docs/guides/deploying.md",
	"docs/guides/testing.md",
	"docs/guides/erasing-data.md",
	"docs/guides/operations.md",
	"docs/guides/retention.md",
	"docs/guides/tls.md",
	"docs/guides/upgrading.md",
	"docs/guides/users.md",
	"docs/guides/tags.md",
	"docs/guides/deadlines.md",
	"docs/guides/groups.md",
	"docs/guides/stuck-processes.md",
	"docs/guides/sagas.md",
	"docs/guides/views.md",
	"docs/guides/multi-tenancy.md",
	"docs/guides/folds.md",
	"docs/guides/ledger.md",
	"docs/guides/time-travel.md",
	"docs/guides/upcasters.md",
	"docs/guides/tracing.md",
	"docs/guides/types.md",
	"docs/learn/concepts.md",
	"docs/learn/event-design.md",
	"docs/learn/tour.md",
	"docs/reference/sql.md",
}

// TestPages runs the sh blocks of each page in order, in one shell, against a new node.
//
//   - "# → TEXT" or "# → 'TEXT'", on lines below a command, claims that the command prints TEXT.
//   - A command may fail only if a claim says so; see saysFailure.
//   - A command may print a note or a warning only if a claim quotes a part of that line.
//   - Blocks of other languages, such as console, are left out.
//   - A yaml block that begins with "# NAME.yaml" is written to that file, and likewise an sql block.
//
// Without curl or jq, a page is run up to the first command that needs one. The gate has both.
func TestPages(t *testing.T) {
	t.Parallel()
	for _, name := range pagesRun {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			page, err := os.ReadFile(filepath.Join("../..", name))
			if err != nil {
				t.Fatal(err)
			}
			for _, problem := range runPage(t, string(page)) {
				t.Errorf("%s:%s", name, problem)
			}
		})
	}
}

// The README's application code is no complete program. It is tested as a part of the tutorial.
func TestReadmeQuotesTheTutorial(t *testing.T) {
	t.Parallel()
	read := func(name string) string {
		page, err := os.ReadFile(filepath.Join("../..", name))
		if err != nil {
			t.Fatal(err)
		}
		return string(page)
	}
	tutorial := read("docs/learn/tutorial.md")
	for _, block := range fencedBlock.FindAllStringSubmatch(read("README.md"), -1) {
		language, code := block[1], block[2]
		if language != "sh" && language != "console" && !strings.Contains(tutorial, "\n"+code) {
			t.Errorf("README.md has code that the tutorial lacks:\n%s", code)
		}
	}
}

func TestPagesWithWrongClaimsFail(t *testing.T) {
	t.Parallel()
	problems := runPage(t, "```yaml\n# a.yaml\nview: a\n```\n```sh\n"+`cat a.yaml
# → 'view: a'
firn append a-1 --type A --expect none
# → conflict
firn append a-1 --type A --expect none
# → conflict
firn append a-1 --type A --expect none
firn read b-1
# → b-1
word='one
two'
cat <<'END' |
$word
END
    tr w W
# → '$Word'
echo $word \
    three
# → one two three
# → 'four'
`+"```\n")
	var lines []string
	for _, problem := range problems {
		line, _, _ := strings.Cut(problem, ":")
		lines = append(lines, line)
	}
	if want := []string{"8", "12", "13", "22"}; !slices.Equal(lines, want) {
		t.Errorf("problems in lines %v, want %v:\n%s", lines, want, strings.Join(problems, "\n"))
	}
}

var (
	fencedBlock = regexp.MustCompile("(?ms)^ *```(\\w*)\n(.*?)^ *```$")
	fileName    = regexp.MustCompile(`^(?:#|--) ([\w./-]+\.(yaml|sql))\n`)
	claim       = regexp.MustCompile(`(?m)^ *# → '?(.+?)'?$`)
	hereWord    = regexp.MustCompile(`<<-? ?['"]?([A-Za-z]+)`)
	extraTool   = regexp.MustCompile(`(?m)(?:^|[|(;&])\s*(curl|jq)\s`)
	upAddress   = regexp.MustCompile(`(?:127\.0\.0\.1|localhost):74([02])\d`)

	// An error often repeats the name that was asked for, so not every claim excuses a failure.
	saysFailure = regexp.MustCompile(`(?i)conflict|not.found|invalid|forbidden|refuse|fail|error|out of date|leave personal data`)

	// remark matches what a command says beside its result. A receipt only says what it has done, or how to undo that.
	remark    = regexp.MustCompile(`(?m)^(note: |warning: |firn: |! ).*`)
	isReceipt = regexp.MustCompile(`^firn: (to undo|an undo |it cannot be undone|as of |(view|fold|group|schema|upcaster|category|stream|all events)[^:]*: (new, with|\d+ of \d+|it |no event, state|reading a state without))`)

	// A claim may name the exit status instead of quoting the message.
	statusNames = map[int]string{exitUsage: "invalid", exitConflict: "conflict", exitNotFound: "not found", exitForbidden: "forbidden"}
)

// example is one shell command of a page, with the comments that follow it.
type example struct {
	line int
	text string
}

func examplesOf(page string) (all []example) {
	for _, at := range fencedBlock.FindAllStringSubmatchIndex(page, -1) {
		language, body := page[at[2]:at[3]], page[at[4]:at[5]]
		number := 1 + strings.Count(page[:at[4]], "\n")
		if name := fileName.FindStringSubmatch(body); name != nil && name[2] == language {
			all = append(all, example{number, "mkdir -p " + path.Dir(name[1]) + " && cat >" + name[1] + " <<'FILE'\n" + body + "FILE\n"})
		}
		if language != "sh" {
			continue
		}
		open := false
		for line := range strings.Lines(body) {
			words := strings.TrimSpace(line)
			switch {
			case open, len(all) > 0 && strings.HasPrefix(words, "# →"):
				all[len(all)-1].text += line
				open = !isComplete(all[len(all)-1].text)
			case words != "" && words[0] != '#':
				all = append(all, example{number, line})
				open = !isComplete(line)
			}
			number++
		}
	}
	return all
}

// isComplete reports whether a shell would run the text without asking for another line.
func isComplete(text string) bool {
	if word := hereWord.FindStringSubmatch(text); word != nil && !strings.Contains(text, "\n"+word[1]+"\n") {
		return false
	}
	return !strings.HasSuffix(text, "\\\n") && exec.Command("sh", "-n", "-c", text).Run() == nil
}

func lacksTool(e example) bool {
	return slices.ContainsFunc(extraTool.FindAllStringSubmatch(e.text, -1), func(tool []string) bool {
		if tool[1] == "curl" { // before version 7.82 it lacks --json
			return exec.Command("curl", "--json", "{}", "--version").Run() != nil
		}
		_, err := exec.LookPath(tool[1])
		return err != nil
	})
}

// runPage returns what is untrue in a page. Each problem begins with its line number.
func runPage(t *testing.T, page string) (problems []string) {
	examples := examplesOf(page)
	if len(examples) == 0 {
		t.Fatal("the page has no examples")
	}
	if i := slices.IndexFunc(examples, lacksTool); i >= 0 {
		t.Logf("run up to line %d, which needs curl or jq", examples[i].line)
		examples = examples[:i]
	}
	results := runExamples(t, examples)
	for i, e := range examples {
		output, _ := os.ReadFile(fmt.Sprintf("%s/%d.output", results, i)) // missing only if the status is too
		written, err := os.ReadFile(fmt.Sprintf("%s/%d.status", results, i))
		status, parseErr := strconv.Atoi(strings.TrimSpace(string(written)))
		if err != nil || parseErr != nil {
			return append(problems, fmt.Sprintf("%d: the shell did not get past this command\n%s%s", e.line, e.text, output))
		}
		if problem := e.judge(status, string(output)); problem != "" {
			problems = append(problems, fmt.Sprintf("%d: %s\n%s%s", e.line, problem, e.text, output))
		}
	}
	return problems
}

func (e example) judge(status int, output string) (problem string) {
	mayFail := false
	for _, c := range claim.FindAllStringSubmatch(e.text, -1) {
		if !strings.Contains(output, c[1]) && c[1] != statusNames[status] {
			return fmt.Sprintf("the output lacks %q", c[1])
		}
		mayFail = mayFail || saysFailure.MatchString(c[1])
	}
	if status != 0 && !mayFail {
		return fmt.Sprintf("exit status %d, and no claim matches %s", status, saysFailure)
	}
	var unclaimed []string
	for _, line := range remark.FindAllString(output, -1) {
		isClaimed := slices.ContainsFunc(claim.FindAllStringSubmatch(e.text, -1), func(c []string) bool { return strings.Contains(line, c[1]) })
		if status == 0 && !isClaimed && !isReceipt.MatchString(line) {
			unclaimed = append(unclaimed, line)
		}
	}
	if unclaimed != nil {
		return fmt.Sprintf("no claim quotes %q", unclaimed)
	}
	return ""
}

// runExamples returns a directory with the files N.output and N.status for each example.
func runExamples(t *testing.T, examples []example) (results string) {
	listen := startNodes(t, 1).Configs[0].Listen
	results = t.TempDir()
	firn := command(t)
	if err := os.Symlink(firn.Path, filepath.Join(results, "firn")); err != nil {
		t.Fatal(err)
	}
	var script strings.Builder
	for i, e := range examples {
		text := upAddress.ReplaceAllStringFunc(e.text, func(address string) string {
			if upAddress.FindStringSubmatch(address)[1] == "2" {
				return listen.HTTP
			}
			return listen.Client
		})
		fmt.Fprintf(&script, "{\n%s} >\"$RESULTS/%d.output\" 2>&1\necho $? >\"$RESULTS/%[2]d.status\"\n", text, i)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	sh := exec.CommandContext(ctx, "sh", "-c", script.String())
	sh.Dir = t.TempDir()
	sh.Env = append(firn.Env, "RESULTS="+results, "FIRN_ADDR="+listen.Client, "no_proxy=127.0.0.1",
		"PATH="+results+string(os.PathListSeparator)+os.Getenv("PATH"))
	if err := sh.Run(); err != nil {
		t.Errorf("the shell: %v", err)
	}
	return results
}
