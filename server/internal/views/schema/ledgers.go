package schema

// #ledgers has the nodes of the rows' ledgers, in a view with additive rules; see past/ledger.go.
const createLedgers = `
CREATE TABLE #ledgers (key INTEGER PRIMARY KEY, value BLOB);`
