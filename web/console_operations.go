package web

import (
	"net/http"

	"github.com/edigw/edigw/accounts"
)

var operationsPages = []Page{
	{Method: http.MethodGet, Path: "/", Role: accounts.Viewer, do: (*visit).account},
}
