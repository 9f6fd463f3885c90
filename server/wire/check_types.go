package wire

// CheckTypesMax is the most names in each list of a CheckTypes.
const CheckTypesMax = 256

// CheckTypes asks which of the types that a condition names look misspelt.
type CheckTypes struct {
	Category string   // "": all streams
	Types    []string `wire:"max=CheckTypesMax"`
	Written  []string `wire:"max=CheckTypesMax"` // the types that the caller is about to append
}

func (*CheckTypes) Kind() Kind { return KindCheckTypes }

// TypesChecked answers CheckTypes.
type TypesChecked struct{ Notes []string }

func (*TypesChecked) Kind() Kind { return KindTypesChecked }
