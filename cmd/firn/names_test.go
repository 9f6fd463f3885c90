//go:build integration

package main

import (
	"strings"
	"testing"
)

func TestStoredNames(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	for _, line := range []string{
		"append account-17 --type Opened", "append customer-ann --type Joined", "group create billing --category account",
		"schedule create order/payment --due 3d --stream order-1 --type Late",
		"fold create " + file(t, "{fold: balance, category: account, initial: 0, on: {Credited: . + 1}}"),
	} {
		o.want(exitDone, "", words(line)...)
	}
	o.run(strings.Repeat(`{"type":"Credited","data":{},"tags":["owner:ann"]}`+"\n", 600), "append", "account-17", "--stdin") // Opened is not recent

	t.Run("suggestions", func(t *testing.T) {
		for line, want := range map[string]string{
			"read --types Creditd": `"Credited"?`, "read account-17 --types credited": `"Credited"?`, "read --tag onwer:ann": `"owner:ann"?`,
			"streams --category acount": `"account"?`, "streams --prefix acount-1": `"account-1"?`,
			"subscribe --category Account --until-caught-up": `"account"?`,
			"read account17": `"account-17"?`, "read acount-17": `"account-17"?`, "state account_17": `"account-17"?`, "log customer-anm": `"customer-ann"?`,
			"group show biling": `"billing"?`, "fold show blnce": `"balance"?`, "schedule show order/paymnt": `"order/payment"?`,
			"read account-18": "", "read acount-18": "", "read --types Shipped": "", "read --tag owner:anne": "",
			"read --category account --from end": "", "read customer-ann --types Credited": "", "fold show balance --version 9": "",
		} {
			r := o.run("", words(line)...)
			if _, got, _ := strings.Cut(strings.TrimSpace(r.err), "did you mean "); got != want {
				t.Errorf("firn %s suggests %q, want %q\n%s", line, got, want, r.story())
			}
		}
	})
	t.Run("completion", func(t *testing.T) {
		for line, want := range map[string]string{
			"read --category ": "account customer", "read cu": "customer-ann", "read --types ": "Credited Joined Opened",
			"read --category account --types Credited,O": "Credited,Opened", "append customer-bob --type ": "Joined",
			"fold show ": "balance", "state account-17 --fold ": "balance merge", "group pause b": "billing",
			"schedule delete o": "order/payment", "cluster transfer ": "n1", "view suggest a": "account", "group show billing ": "",
		} {
			r := o.run("", strings.Split("__complete "+line, " ")...)
			if got := strings.Join(strings.Fields(strings.TrimSuffix(r.out, ":4\n")), " "); got != want {
				t.Errorf("firn %s completes to %q, want %q", line, got, want)
			}
		}
	})
	o.terminal = true
	o.want(exitDone, `did you mean "Opened"?`, "read", "--types", "Opend")
	o.want(exitNotFound, "that is a category", "read", "account")
}
