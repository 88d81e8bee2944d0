#!/usr/bin/env bash
# Keeps a directory in step with edigw: one file, KEY.json, for each live invoice and despatch advice.
# Usage: API=http://127.0.0.1:8081/api/v1 READER=TOKEN read-feed.sh DIRECTORY
set -euo pipefail
mkdir -p "$1"
cd "$1"

# get PATH stores the response in .response, and sets $status.
get() { status=$(curl -sS -o .response -w '%{http_code}' -H "Authorization: Bearer $READER" "$API/$1"); }
fail() { echo "edigw answered $status: $(cat .response)" >&2; exit 1; }
save() { cat > .new && sync .new && mv .new "$1"; }

# store saves the live invoices and despatch advices in .response. A replacement overwrites the file of its key.
store() {
  jq -r 'select(.live and (.class | IN("invoice", "despatch"))) | "\(.document_key) \(tojson)"' .response |
    while read -r key document; do save "$key.json" <<< "$document"; done
}

# apply handles the page of events in .response. Handling an event twice does no harm.
apply() {
  local events type id key key_live
  events=$(jq -r '.items[] | "\(.type) \(.data | "\(.document_id) \(.document_key // .document_id) \(.key_live)")"' .response)
  while read -r type id key key_live; do
    case $type in
      io.edigw.document.created)
        get "documents/$id"
        case $status in 200) store ;; 404 | 410) echo "$id was purged" >&2 ;; *) fail ;; esac ;;
      io.edigw.document.superseded)
        [[ $key_live == true ]] || rm -f "$key.json" ;;
    esac
  done <<< "$events"
}

# reload applies the current state of every document, for when events may have been missed.
reload() {
  get documents/export
  [[ $status == 200 ]] || fail
  jq -rn 'reduce inputs as $d ({}; .[$d.document_key] |= (. or $d.live))
    | to_entries[] | select(.value | not) | "\(.key).json"' .response | xargs rm -f
  store
}

# Events expire, so an old cursor is not trusted. Without a cursor, skip to the end of the feed and reload.
find . -name .cursor -mtime +30 -delete
cursor=
[[ ! -f .cursor ]] || cursor=$(< .cursor)
more=true
while [[ $more == true ]]; do
  get "events?type=document.*&limit=500${cursor:+&after=$cursor}"
  if [[ -f .cursor && $status =~ 400|422 ]]; then # the cursor is invalid, as after a restore
    rm .cursor
    cursor=
    continue
  fi
  [[ $status == 200 ]] || fail
  cursor=$(jq -r .next .response)
  more=$(jq -r .more .response)
  if [[ -f .cursor ]]; then
    apply
    save .cursor <<< "$cursor" # only after the page's documents are stored
  fi
done
if [[ ! -f .cursor ]]; then
  reload
  save .cursor <<< "$cursor"
fi
