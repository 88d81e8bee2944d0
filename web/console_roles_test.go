package web

import "github.com/edigw/edigw/accounts"

var leastRoles = map[string]accounts.Role{}
