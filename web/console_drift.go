package web

var driftPages = []Page{}
