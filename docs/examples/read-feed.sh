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

# keep_lost KEY ID DOCUMENT copies an older file that differs from a new original, because edigw has lost that document.
keep_lost() {
  [[ -f $1.json ]] && ! grep -qxF "$2 created" .seen || return 0
  jq -e --slurpfile old "$1.json" 'def content: [.issue_date, .totals, .lines];
    .revision == 1 and .function == "original" and .document_id > $old[0].document_id and content != ($old[0] | content)
    ' <<< "$3" > /dev/null || return 0
  save "$1.$2.lost" < "$1.json"
  echo "edigw has lost an earlier document with this number; compare $1.$2.lost" >&2
}

# store saves the live invoices and despatch advices on its input. A replacement overwrites the file of its key.
store() {
  jq -r 'select(.class | IN("invoice", "despatch")) | del(.invoice_status)
    | "\(.document_key) \(.document_id) \(.live) \(tojson)"' |
    while read -r key id live document; do
      keep_lost "$key" "$id" "$document"
      [[ $live != true ]] || save "$key.json" <<< "$document"
    done
}

# .seen lists the IDs of handled events, and the states of documents that were applied: "DOCUMENT_ID created" or "… ended".
[[ -f .seen ]] || { rm -f .cursor; touch .seen; }

# apply handles the page of events in .response, and skips known IDs.
apply() {
  local events event type id key live key_live document known
  # A cancellation without an original also ends its key, because a restore may have removed the original.
  events=$(jq -r '.items[]
    | if .data | .function == "cancel" and any(.findings[]?; . == "original-not-found")
      then .type = "io.edigw.document.superseded" else . end
    | "\(.id) \(.type) \(.data | "\(.document_id) \(.document_key // .document_id) \(.live) \(.key_live) \(.document)")"' .response)
  [[ -n $events ]] || return 0
  while read -r event type id key live key_live document; do
    known=$(grep -cxF -m1 "$event" .seen || true)
    case $known-$type in
      0-io.edigw.document.created)
        [[ $document != null ]] || { echo "edigw no longer has $id" >&2; continue; }
        store <<< "$document" ;;
      0-io.edigw.document.superseded)
        [[ $key_live == true ]] || rm -f "$key.json" ;;
    esac
    printf '%s\n' "$event" "$id created" >> .seen
    [[ $live != false ]] || echo "$id ended" >> .seen
  done <<< "$events"
}

# reload applies the changes whose events have been purged. It leaves a key alone if all its states are known, because
# after a restore the directory is ahead of edigw.
reload() {
  get documents/export
  [[ $status == 200 ]] || fail
  local states='def states: "\(.document_id) created", (select(.live | not) | "\(.document_id) ended");'
  jq -cs --rawfile seen .seen "$states"'INDEX($seen | split("\n")[]; .) as $known
    | group_by(.document_key)[] | select(any(.[] | states; $known[.] | not)) | .[]' .response > .changed
  mv .changed .response
  jq -rs 'group_by(.document_key)[] | select(any(.live) | not) | "\(.[0].document_key).json"' .response | xargs rm -f
  store < .response
  jq -r "$states states" .response >> .seen
}

# Without a cursor, read the feed from its beginning, and then reload.
cursor=
[[ ! -f .cursor ]] || cursor=$(< .cursor)
more=true
while [[ $more == true ]]; do
  get "events?type=document.*&include_document=true&limit=500${cursor:+&after=$cursor}"
  if [[ -n $cursor && $status =~ 400|422 ]]; then # events were purged, or edigw was restored
    rm -f .cursor
    cursor=
    continue
  fi
  [[ $status == 200 ]] || fail
  cursor=$(jq -r .next .response)
  more=$(jq -r .more .response)
  apply
  [[ ! -f .cursor ]] || save .cursor <<< "$cursor" # only after the page's documents are stored
done
if [[ ! -f .cursor ]]; then
  reload
  save .cursor <<< "$cursor"
fi
