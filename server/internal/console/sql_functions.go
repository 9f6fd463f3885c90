package console

// sqlFunctions are what the editor completes. A test asks the node whether it knows each.
const sqlFunctions = "avg count group_concat max min string_agg sum total " +
	"cume_dist dense_rank first_value lag last_value lead nth_value ntile percent_rank rank row_number " +
	"char concat concat_ws format hex instr length lower ltrim matches octet_length printf quote replace rtrim substr trim unicode upper " +
	"abs ceil exp floor ln log log10 log2 mod pi power random round sign sqrt trunc " +
	"now date time datetime julianday strftime timediff unixepoch local utc " +
	"json json_array json_array_length json_extract json_group_array json_group_object json_insert json_object json_quote " +
	"json_remove json_replace json_set json_type json_valid " +
	"coalesce ifnull iif nullif pg_input_is_valid typeof json_each json_tree generate_series"

func (*sqlPage) Functions() string { return sqlFunctions }
