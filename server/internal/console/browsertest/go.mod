module github.com/firndb/firn/server/internal/console/browsertest

go 1.27.0

require (
	github.com/chromedp/cdproto v0.162.8
	github.com/chromedp/chromedp v0.25.0
	github.com/firndb/firn v0.0.0
	golang.org/x/net v0.65.0
)

require (
	github.com/go-jose/go-jose/v4 v4.1.9 // indirect
	github.com/go-json-experiment/json v0.0.0-20260213210345-44df1a37e875 // indirect
	golang.org/x/oauth2 v0.38.0 // indirect
)

// For test helpers, such as the identity provider.
replace github.com/firndb/firn => ../../../..
