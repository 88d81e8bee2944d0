package columns

import (
	"regexp"
	"sync"
)

var (
	plainInsert  = regexp.MustCompile(`^\s*insert into \w+ \([^)]*\)\s+select unnest\(`)
	unnestedList = regexp.MustCompile(`unnest\((\$\d+::\w+\[\])\)`)

	singleRowForms sync.Map // statement to its form for one row
)

// forRows returns the statement to use for args. A plain insert of one row reads the first element of each array
// instead of unnesting it, which spares the server the set-up of one set-returning function per column. The first
// element of an empty array is null, like the padding of unnest.
func forRows(sql string, args []any) string {
	for _, a := range args {
		if c, ok := a.(*Column); !ok || c.rows != 1 {
			return sql
		}
	}
	if form, ok := singleRowForms.Load(sql); ok {
		return form.(string)
	}
	form := sql
	if plainInsert.MatchString(sql) {
		form = unnestedList.ReplaceAllString(sql, `($1)[1]`)
	}
	singleRowForms.Store(sql, form)
	return form
}
