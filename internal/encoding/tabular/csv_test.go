package tabular

import "testing"

func TestFormulasAreMarked(t *testing.T) {
	for _, text := range []string{"=1+1", "\t=1", "\u200b=1+1", "\ufeff \u2060\"@A1", "\u200b\t\u00ad-A1", "＝1+1", "＋A1", "－A1", "＠A1", "\u3000＝1"} {
		if got := spreadsheetText(text); got != "'"+text {
			t.Errorf("%q is written as %q", text, got)
		}
	}
	for _, text := range []string{"", "-1.5", "@12", "a=1", "\u200b", "東＝京", "\xff"} {
		if got := spreadsheetText(text); got != text {
			t.Errorf("%q is written as %q", text, got)
		}
	}
}
