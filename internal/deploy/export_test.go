package deploy

import "testing"

func TestExportedNamesSuitEverySystem(t *testing.T) {
	taken := map[string]bool{}
	for _, c := range []struct{ name, want string }{
		{"orders", "folds/orders.yaml"},
		{"Orders", "folds/Orders-2.yaml"},
		{"con", "folds/con_.yaml"},
		{"AUX.v1", "folds/AUX_v1.yaml"},
		{"com1", "folds/com1_.yaml"},
		{"contracts", "folds/contracts.yaml"},
		{"falcon", "folds/falcon.yaml"},
	} {
		if got := freePath(&Item{Kind: Fold, Name: c.name}, taken); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
