apiVersion: v2
name: edigw
description: EDI gateway that processes each invoice and despatch advice exactly once.
type: application
version: 0.1.0
appVersion: "0.1.0"
kubeVersion: ">=1.25.0-0"
