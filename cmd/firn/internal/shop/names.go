package shop

var (
	businesses = [...]string{"Café", "Bäckerei", "Hôtel", "Épicerie", "Teestube", "Trattoria", "Brasserie", "Theehuis"}
	pastNames  = [...]string{"Möwe", "Étoile", "Südtor", "Océan", "Faro", "Ölmühle", "Lindenhof", "Città Alta", "De Molen", "Rivière", "Schloßpark", "Belvédère", "Aurora", "Zum Anker", "Île Verte"}
	owners     = [...]string{"Albers", "Bianchi", "Chevalier", "Dekker", "Egger", "Fontaine", "Greco", "Hofer", "Imhof", "Jansen", "Krüger", "Lefèvre", "Moretti"}
	towns      = [...]string{"Arles", "Bari", "Celle", "Delft", "Essen", "Fürth", "Graz", "Haarlem", "Imola", "Jena", "Kiel", "Lille", "Metz", "Nantes", "Parma"}
)

// customersMax is how many names there are. The lengths of the lists that are combined have no
// common divisor, so counting through them together meets each combination once.
const customersMax = customers + len(businesses)*len(owners)*len(towns)

// customerName returns the name of a business. No name contains another, so a new customer
// never brings back an erased one.
func customerName(customer int) string {
	business := businesses[customer%len(businesses)]
	if customer <= customers {
		return business + " " + pastNames[customer%len(pastNames)]
	}
	return business + " " + owners[customer%len(owners)] + ", " + towns[customer%len(towns)]
}
