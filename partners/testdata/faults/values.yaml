kind: Partner
id: ACME
name: "two\nlines"
state: off
organisation: _north
identifiers:
  - {qualifier: "12345", id: "x"}
  - {qualifier: "14"}
  - {id: "  "}
  - {qualifier: ZZ, id: A}
  - {qualifier: "ZZ ", id: "A  "}
  - plain
speaks_for: beta
types: []
acceptance: Interchanges
on_drift: accept
on_dead: [hold]
drift_acknowledgement: yes
receipt_action: 4
accepts_uci8: "yes"
absorb: [business, formatting, formatting]
attempts: 0
control_reference: per_day
message_reference:
transport_id: ~
reuse_after: 0d
key_includes_application: 1
known_document: hold
acknowledge_by: fax
retention:
  dedup_window: 400
  retry_window: 1w
  payloads: off
  acknowledgements: 099d
  quarantine: -1d
  deliveries: 40000d
  legal_hold: maybe
http:
  tokens:
    - {label: erp}
    - {label: erp, sha256: abc}
    - {label: erp, sha256: 9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08, env: SET}
    - {sha256: 9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08}
    - {label: a, env: UNSET}
    - {label: b, env: SHORT}
    - {label: c, file: not-there.token}
    - {label: d, env: VARIED_TOKEN, expires: tomorrow}
share: 101
rate: 10/day
reading: {charset: IBM037, default_charset: declared, byte_order_mark: skip, structure: warn, guide: "own guide", line_wraps: remove}
