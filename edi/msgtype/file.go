package msgtype

// A file that is not parsed, such as CSV, is presented as an interchange with one message. It has no entry in Types,
// because nothing maps it.
const (
	File       = "FILE" // the type of that message; a partner opts in by listing it in its types
	FileSyntax = "file" // the syntax of that interchange
)
