package web

var partnersPages = []Page{}
