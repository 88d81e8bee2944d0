package pgrows

// Seek returns the end of a subquery that finds the rows in which column equals value. Both are SQL expressions, never
// input. It follows the conditions on the leading columns of the index.
//
// While a table is small or lacks statistics, all indexes that begin with the partner seem equally cheap, and a cached plan
// with the wrong one reads all of the partner's rows for each lookup. The planner cannot drop the sort of a range as it
// would that of an equality, so it prefers the index that has the column.
func Seek(column, value string) string {
	return column + " between " + value + " and " + value + " order by " + column + " offset 0"
}
