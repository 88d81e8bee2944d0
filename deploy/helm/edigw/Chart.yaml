apiVersion: v2
name: edigw
description: EDI gateway that processes each invoice and despatch advice exactly once.
type: application
version: 0.10.0-dev
appVersion: "0.10-dev"
kubeVersion: ">=1.25.0-0"
