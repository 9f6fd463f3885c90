package console

import (
	"bytes"
	"fmt"
	"net/http"
	"strconv"

	"github.com/cespare/xxhash/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/tabular"
)

// downloadLink names the answer that the page shows, because the node keeps none.
func downloadLink(a *sqlAddress, r *jsonapi.SQLResult) string {
	p := params{"q": a.Query, "sort": a.Sort, "position": uint64(r.Position), "rows": rowsDigest(r)}
	if a.Incomplete {
		p["incomplete"] = 1
	}
	if !a.Point.IsZero() {
		p["at"] = a.Point // not At, which may be relative to now
	}
	return link("download", p)
}

// rowsDigest ignores the order of the rows: a query of the past may read them by another index.
func rowsDigest(r *jsonapi.SQLResult) string {
	var sum uint64
	var line []byte
	for _, row := range r.Rows {
		line = line[:0]
		for _, value := range row {
			line = append(append(line, value...), ',')
		}
		sum += xxhash.Sum64(line)
	}
	return strconv.FormatUint(sum, 16)
}

var downloadFormats = map[string]struct {
	contentType string
	encode      func(*jsonapi.SQLResult) ([]byte, error)
}{
	"csv":  {"text/csv; charset=utf-8", encodeCSV},
	"json": {"application/json", encodeJSON},
}

func downloadResult(v *visit) (answer, error) {
	extension := v.param("format")
	format, ok := downloadFormats[extension]
	if !ok {
		return nil, firn.Errorf(firn.ErrInvalid, "there is no format %.40q; choose csv or json", extension)
	}
	a, err := readSQLAddress(v)
	if err != nil {
		return nil, err
	}
	result, err := askAgain(v, &a)
	if err != nil {
		return nil, err
	}
	if result == nil {
		current := link("download", params{"q": a.Query, "at": a.At, "sort": a.Sort, "incomplete": v.param("incomplete"), "format": extension})
		links := struct{ Back, Current string }{a.address(), current}
		return page{template: "download", data: links, status: http.StatusConflict, Title: "The result has changed", Section: "sql"}, nil
	}
	a.Sort.apply(result)
	content, err := format.encode(result)
	return attachment{fmt.Sprintf("result-at-%d.%s", uint64(result.Position), extension), format.contentType, content}, err
}

// askAgain returns the answer that a [downloadLink] names, or nil if it cannot be had any more.
// It first asks as the page did. Asking for the position is only the second choice, because that
// changes now(), and a view may keep no history.
func askAgain(v *visit, a *sqlAddress) (*jsonapi.SQLResult, error) {
	result, err := v.query(a.request(a.Point))
	if err != nil || v.param("position") == "" {
		return &result, err
	}
	position, err := strconv.ParseUint(v.param("position"), 10, 64)
	if err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "%.40q is not a valid position", v.param("position"))
	}
	shown, digest := firn.Position(position), v.param("rows")
	// Without an event in between, only the clock or random() can have changed the rows.
	if result.Position == shown && a.Point.IsZero() {
		return &result, nil
	}
	if rowsDigest(&result) != digest {
		result, err = v.query(a.request(firn.PositionPoint(shown)))
		if err != nil || rowsDigest(&result) != digest {
			return nil, ignore(err, firn.ErrInvalid, firn.ErrNotFound, firn.ErrBeforeStore)
		}
	}
	result.Position = shown
	return &result, nil
}

func encodeCSV(r *jsonapi.SQLResult) ([]byte, error) {
	var b bytes.Buffer
	err := tabular.CSV(&b, &firn.SQLResult{Columns: distinctColumns(r), Rows: sqlRows(r)})
	return b.Bytes(), err
}

// encodeJSON writes an array with an object for each row. Numbers keep their digits.
func encodeJSON(r *jsonapi.SQLResult) ([]byte, error) {
	columns, out := distinctColumns(r), []byte("[")
	var line []byte
	for n, row := range r.Rows {
		if n > 0 {
			out = append(out, ',')
		}
		o := jsonline.In(line)
		for i, value := range row {
			if value == nil {
				value = []byte("null")
			}
			o.JSON(columns[i].Name, value)
		}
		line = o.Bytes()
		if out = append(append(out, '\n'), line...); len(out) > jsonBytesMax {
			return nil, firn.Errorf(firn.ErrTooLarge, "the result exceeds %d MiB as JSON, which repeats the column names in every row; download it as CSV, or shorten the names with AS", jsonBytesMax>>20)
		}
	}
	return append(out, "\n]\n"...), nil
}

// jsonBytesMax limits the memory of a download. The limit of an answer counts each name only once.
const jsonBytesMax = 5 * firn.SQLAnswerBytesMax

// attachment is a file that the browser saves.
type attachment struct {
	name, contentType string
	content           []byte
}

func (a attachment) send(v *visit) {
	v.w.Header().Set("Content-Disposition", fmt.Sprintf("attachment; filename=%q", a.name))
	v.write(http.StatusOK, a.contentType, a.content)
}
