//go:build integration

package sqlfunc

import "testing"

func TestZones(t *testing.T) {
	db := replaced(t)
	const from = ` FROM (SELECT '2024-06-30T22:30:00.000250Z' AS t, 'Europe/Berlin' AS z)`
	db.want(`local(t, z), utc(local(t, z), z) = t, date(t, z), strftime('%Y-%m', t, z), date(t, 'UTC')`+from, `'2024-07-01 00:30:00.000250' 1 '2024-07-01' '2024-07' '2024-06-30'`)
	db.want(`datetime(t, z, 'start of year', 'utc'), time(t, z, 'america/new_york'), time(t, 'America/Port-au-Prince')`+from, `'2023-12-31 23:00:00' '18:30:00' '18:30:00'`)
	db.want(`local('2024-01-01', 'Asia/Kathmandu'), local(NULL, z), utc(t, NULL)`+from, `'2024-01-01 05:45:00' NULL NULL`)
	db.refuses(`utc(t, z)`+from, `is in UTC already`)
	db.want(`utc('2024-07-01 00:30:00.00025+02:00', 'Asia/Tokyo') = t`+from, `1`)
	db.refuses(`local('9999-12-31T23:59:59Z', z)`+from, `after the year 9999`)
	for _, zone := range []string{"", "Local", "localtime", "Berlin", "Europe/Berlim", "CET", "+02:00", "/Europe/Berlin", "Europe/../UTC", "Europe//Berlin", "America/Argentina"} {
		db.refuses(`local(NULL, '`+zone+`')`, `unknown time zone "`+zone+`"`)
	}
	db.refuses(`date('now', 'Europe/Berlim')`, `unknown time zone`)
}

// The results are those of PostgreSQL.
func TestClocksThatChange(t *testing.T) {
	db := replaced(t)
	for _, c := range [][3]string{
		{"Europe/Berlin", "2024-03-31 01:59", "2024-03-31 00:59"},
		{"Europe/Berlin", "2024-03-31 02:30", "2024-03-31 01:30"},
		{"Europe/Berlin", "2024-03-31 03:00", "2024-03-31 01:00"},
		{"Europe/Berlin", "2024-10-27 02:30", "2024-10-27 01:30"},
		{"America/New_York", "2018-03-11 02:30", "2018-03-11 07:30"},
		{"America/New_York", "2018-11-04 01:30", "2018-11-04 06:30"},
		{"Pacific/Apia", "2011-12-30 12:00", "2011-12-30 22:00"},
	} {
		db.want(`strftime('%F %R', utc('`+c[1]+`', '`+c[0]+`'))`, "'"+c[2]+"'")
	}
}
