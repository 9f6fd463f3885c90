// Package console serves the web pages under /console/.
//
// The console has no rights of its own. A page is made from answers of the
// public HTTP API, which it calls in this process with the viewer's token.
//
// A page is a function in the table of console.go, and the template of the same
// name. All pages are in one directory and take names as query parameters, so
// every link is relative: it works below any path prefix and for any name.
//
// A sign-in through an identity provider keeps all its state in cookies, so each
// of its requests may reach another node.
//
// The scripts in assets render no data but the chart of a query. They fetch a
// whole page and replace the elements marked data-region. The editor is
// CodeMirror, which the directory codemirror bundles.
package console
