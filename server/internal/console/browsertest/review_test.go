package browsertest

import "strings"

func testReview(b tab) {
	const fold = "fold: wallet\ncategory: wallet\ninitial: {balance: 100027}\non:\n  Debited: .balance -= $event.data.amount # <\"ä\">\n"
	shell(b.T, `firn append wallet-1 --type Debited --data '{"amount":13687}'
		printf %s "$2" >"$1/wallet.yaml"; firn apply "$1"`, b.TempDir(), fold)
	wantBalance := func(want string) {
		b.Helper()
		if got := shell(b.T, "firn state wallet-1"); !strings.Contains(got, want) {
			b.Errorf("the state is %s; want %s", got, want)
		}
	}
	b.open("editor?kind=folds&name=wallet")
	wrong := strings.Replace(fold, "-=", "+=", 1)
	b.rewrite(wrong)
	b.activate("#save")
	b.sees("#plan .harmful", "113714")
	b.sees("#managed", "firn apply")
	b.audit("review")
	undo := b.text("#undo code")
	b.activate("#back")
	b.until(`document.querySelector("textarea").value == %q`, wrong)
	wantBalance("86340")

	b.activate("#save")
	b.until(`!document.querySelector("#definition").checkValidity()`)
	b.press("#plan [name=accept]", " ")
	b.activate("#confirm")
	b.sees("#managed", "changed since")
	b.audit("managed")
	wantBalance("113714")
	shell(b.T, undo+" --accept states:fold/wallet")
	wantBalance("86340")
}
