package spelling

import "testing"

func TestNearest(t *testing.T) {
	names := []string{"Paid", "OrderPlaced", "Locked", "line1", "unit_price", "x", "Größe"}
	for name, want := range map[string]string{
		"Paied": "Paid", "paid": "Paid", "Piad": "Paid", "Placed": "OrderPlaced", "order.placed": "OrderPlaced", "unitPrice": "unit_price", "größe": "Größe",
		"Paid": "", "Unlocked": "", "line2": "", "y": "", "Sent": "", "": "", "*": "",
	} {
		if got := Nearest(name, names); got != want {
			t.Errorf("%q is taken for %q, want %q", name, got, want)
		}
	}
}
