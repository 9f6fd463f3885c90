package spelling

import "testing"

func TestNearest(t *testing.T) {
	names := []string{"Paid", "OrderPlaced", "Locked", "line1", "unit_price", "x", "Größe"}
	names = append(names, "AccountDebited", "Created", "amount", "UserInvited", "updated_at", "T20 Print YY")
	for name, want := range map[string]string{
		"AccountDebitted": "AccountDebited", "AccountDeleted": "", "Credited": "", "count": "", "Paidd": "Paid",
		"T21 Print YZ": "", "T20 Pritn YY": "T20 Print YY", "UserUninvited": "", "OrderPlacedV2": "", "updated_by": "", "updated_ta": "updated_at",
		"Paied": "Paid", "paid": "Paid", "Piad": "Paid", "Placed": "OrderPlaced", "order.placed": "OrderPlaced", "unitPrice": "unit_price", "größe": "Größe",
		"Paid": "", "Unlocked": "", "line2": "", "y": "", "Sent": "", "": "", "*": "",
	} {
		if got := Nearest(name, names); got != want {
			t.Errorf("%q is taken for %q, want %q", name, got, want)
		}
	}
}

func TestMistyped(t *testing.T) {
	names := []string{"INR", "order_id", "limit", "settled", "cancelled_at", "fee", "max_price", "payer", "USDC", "paid_at"}
	for name, want := range map[string]string{
		"inr": "INR", "limt": "limit", "setled": "settled", "cancled_at": "cancelled_at", "fees": "fee",
		"IDR": "", "id": "", "lmt": "", "limit": "", "min_price": "", "payee": "", "USDT": "",
		"max_pirce": "max_price", "paid_ta": "paid_at",
	} {
		if got := Mistyped(name, names); got != want {
			t.Errorf("%q is taken for %q, want %q", name, got, want)
		}
	}
}
