package browsertest

import (
	"bytes"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"
)

// crawler follows the links that one user sees, and runs the commands that change nothing.
type crawler struct {
	*testing.T
	token string

	queue []step
	seen  map[string]bool // addresses and commands
	taken map[string]int  // by kind
}

type step struct {
	from, to *url.URL
	text     string
}

// crawl returns the names of the pages and commands that it has reached.
func crawl(t *testing.T, console, token string) map[string]bool {
	c := crawler{T: t, token: token, seen: map[string]bool{}, taken: map[string]int{}}
	start, err := url.Parse(console)
	must(t, err)
	c.queue = []step{{start, start, "the start"}}
	reached := map[string]bool{}
	for i := 0; i < len(c.queue); i++ {
		at, page := c.get(c.queue[i])
		if page == nil {
			continue
		}
		reached[path.Base(at.Path)] = true
		for n := range page.Descendants() {
			switch href, isLink := attribute(n, "href"); {
			case n.Data == "a" && isLink:
				c.offer(at, href, n)
				reached["rows of "+at.Query().Get("q")] = reached["rows of "+at.Query().Get("q")] || isInResult(n)
			case n.Data == "form" && n.Type == html.ElementNode:
				c.offerForm(at, n)
			case n.Data == "code" && has(n.Parent, "class", "command"):
				reached[c.run(at, textOf(n))] = true
			}
		}
	}
	t.Logf("followed %d links", len(c.queue))
	return reached
}

// get returns a nil page for a file, and for a failure.
func (c *crawler) get(s step) (*url.URL, *html.Node) {
	r, err := http.NewRequestWithContext(c.Context(), http.MethodGet, s.to.String(), nil)
	must(c.T, err)
	r.Header.Set("Cookie", "firn_token="+c.token)
	response, err := http.DefaultClient.Do(r)
	must(c.T, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	must(c.T, err)
	if response.StatusCode == http.StatusOK && !strings.HasPrefix(response.Header.Get("Content-Type"), "text/html") {
		return nil, nil
	}
	page, err := html.Parse(bytes.NewReader(body))
	must(c.T, err)
	problem := ""
	for n := range page.Descendants() {
		if has(n, "id", "error") || has(n, "class", "notice bad sentence") {
			problem = textOf(n)
		}
	}
	if at := response.Request.URL; response.StatusCode == http.StatusOK && problem == "" && path.Base(at.Path) != "sign-in" {
		return at, page
	}
	c.Errorf("%q on %s leads to %s: %s: %s", s.text, s.from.RequestURI(), s.to.RequestURI(), response.Status, problem)
	return nil, nil
}

// offer takes the first links of each kind on each kind of page, because most of the shop's orders are alike.
func (c *crawler) offer(from *url.URL, address string, n *html.Node) {
	to, err := from.Parse(address)
	must(c.T, err)
	to.Fragment = ""
	kind, most := path.Base(from.Path)+" "+kindOf(to), 1
	if isInResult(n) {
		kind, most = kind+" "+from.Query().Get("q"), 2
	} else if name := to.Query().Get("name"); path.Base(to.Path) == "stream" {
		kind += " " + strings.TrimRight(name, "0123456789")
	}
	if c.seen[to.String()] || c.taken[kind] >= most && !isListed(to) {
		return
	}
	c.seen[to.String()] = true
	c.taken[kind]++
	c.queue = append(c.queue, step{from, to, strings.TrimSpace(textOf(n))})
}

// kindOf is a page with the names of its parameters, and with the values of those that choose what it does.
func kindOf(u *url.URL) string {
	kind, query := path.Base(u.Path), u.Query()
	for _, name := range slices.Sorted(maps.Keys(query)) {
		if kind += " " + name; slices.Contains([]string{"kind", "do", "state", "format", "category"}, name) {
			kind += "=" + query.Get(name)
		}
	}
	return kind
}

// isListed reports whether an address is of a table, group or definition, of which all are opened.
func isListed(u *url.URL) bool {
	return slices.Contains([]string{"sql q", "group name"}, kindOf(u)) || path.Base(u.Path) == "definition"
}

func isInResult(n *html.Node) bool {
	return slices.ContainsFunc(slices.Collect(n.Ancestors()), func(a *html.Node) bool { return has(a, "id", "grid") })
}

// offerForm sends a GET form with each of its buttons. It ticks the first event, which shows the buttons for a selection.
func (c *crawler) offerForm(from *url.URL, form *html.Node) {
	action, hasAction := attribute(form, "action")
	if !hasAction || has(form, "method", "post") {
		return
	}
	fields, buttons := url.Values{}, []*html.Node{}
	for n := range form.Descendants() {
		name, _ := attribute(n, "name")
		value, _ := attribute(n, "value")
		switch n.Data {
		case "button":
			if !has(n, "type", "button") {
				buttons = append(buttons, n)
			}
			continue
		case "textarea":
			value = textOf(n)
		case "option":
			name, _ = attribute(n.Parent, "name")
		}
		_, isRequired := attribute(n, "required")
		_, isSelected := attribute(n, "selected")
		switch {
		case isRequired && value == "":
			return // a browser does not send it
		case name != "" && n.Data != "select" && (!fields.Has(name) || isSelected) && (!has(n, "type", "checkbox") || name == "position"):
			fields.Set(name, value)
		}
	}
	if action == "redeliver" { // it needs any one of its fields
		fields.Set("from", "start")
	}
	if len(buttons) == 0 && has(form, "role", "search") {
		buttons = append(buttons, form)
	}
	for _, button := range buttons {
		sent := maps.Clone(fields)
		if name, ok := attribute(button, "name"); ok {
			value, _ := attribute(button, "value")
			sent.Set(name, value)
		}
		c.offer(from, action+"?"+sent.Encode(), button)
	}
}

var readingCommand = regexp.MustCompile(`^curl|^firn (?:--addr \S+ )?(state|export|read|sql|schedule show|view suggest)`)

// run returns the name of a command that it has run, or "".
func (c *crawler) run(from *url.URL, command string) string {
	if strings.HasPrefix(command, "firn ") && !strings.Contains(command, "--addr 127.0.0.1:"+*port) {
		c.Errorf("%s offers a command for another cluster: %s", from.RequestURI(), command)
		return ""
	}
	found := readingCommand.FindStringSubmatch(command)
	if found == nil {
		return ""
	}
	name := strings.TrimSpace(command[:4] + " " + found[1])
	if kind := path.Base(from.Path) + " " + name; !c.seen[kind] {
		c.seen[kind] = true
		paste(c.T, command, "FIRN_TOKEN="+c.token)
	}
	return name
}

// paste runs a command in a shell that knows of no cluster, and returns its output.
func paste(t *testing.T, command string, environment ...string) string {
	t.Helper()
	const programs = `firn() { "$BINARY" "$@"; }; curl() { command curl --fail-with-body --no-progress-meter "$@"; }; `
	cmd := exec.CommandContext(t.Context(), "sh", "-ec", programs+command)
	cmd.Dir = t.TempDir()
	cmd.Env = append(environment, "BINARY="+*binary, "PATH="+os.Getenv("PATH"), "HOME="+filepath.Join(cmd.Dir, "home"))
	output, err := cmd.CombinedOutput()
	if err != nil {
		t.Errorf("%s: %v\n%s", command, err, output)
	}
	return string(output)
}

func attribute(n *html.Node, name string) (string, bool) {
	for _, a := range n.Attr {
		if a.Key == name {
			return a.Val, true
		}
	}
	return "", false
}

func has(n *html.Node, name, value string) bool {
	found, _ := attribute(n, name)
	return found == value
}

func textOf(n *html.Node) string {
	var text strings.Builder
	for d := range n.Descendants() {
		if d.Type == html.TextNode {
			text.WriteString(d.Data)
		}
	}
	return text.String()
}
