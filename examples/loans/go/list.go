package loans

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

// Overdue returns book, member and due time of each overdue loan. The zero point means now.
func Overdue(ctx context.Context, db *client.Client, at firn.Point) ([][]any, error) {
	const sql = "SELECT book, member, due FROM loans WHERE overdue ORDER BY due"
	result, err := db.SQL(ctx, firn.SQLQuery{SQL: sql, At: at})
	return result.Rows, err
}
