package web

var messagesPages = []Page{}
