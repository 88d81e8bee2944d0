"""Uses a gateway through the client from openapi-python-client. See clients_test.go for the steps."""

import importlib
import io
import os
import pkgutil
from pathlib import Path
from typing import TypeVar
from uuid import UUID

from edigw_operations_api_client import AuthenticatedClient, api, models
from edigw_operations_api_client.api.default import (
    decide_drift,
    download_outbound_content,
    export_configuration,
    list_drift,
    list_events,
    raw_message,
    show_document,
    show_drift,
    submit_outbound_message,
)
from edigw_operations_api_client.types import File

T = TypeVar("T")


def expect(kind: type[T], response: object) -> T:
    """Return the response, unless it is a problem or was not understood."""
    if not isinstance(response, kind):
        raise TypeError(f"expected {kind.__name__}, got {response!r}")
    return response


def save(name: str, response: object) -> None:
    Path(name).write_bytes(expect(File, response).payload.read())


def read_documents(client: AuthenticatedClient) -> None:
    for event in expect(models.EventPage, list_events.sync(client=client)).items:
        if not event.type_.endswith("document.created"):
            continue
        response = show_document.sync(UUID(event.data["document_id"]), client=client)
        document = expect(models.Document, response)
        print("document", document.number, document.class_)
        if document.number == "INVOIC-1":
            save("original.edi", raw_message.sync(document.partner, document.message_id, client=client))


def decide(client: AuthenticatedClient) -> None:
    alert = expect(models.AlertPage, list_drift.sync(client=client)).items[0]
    print("drift", expect(models.Drift, show_drift.sync(alert.alert_id, client=client)).state)
    decision = models.NewDecision(
        decision=models.NewDecisionDecision.KEEP_ORIGINAL,
        reason=models.NewDecisionReason.SENT_BY_MISTAKE,
    )
    print("ruling", expect(models.Ruling, decide_drift.sync(alert.alert_id, client=client, body=decision)).state)


def submit(client: AuthenticatedClient) -> None:
    body = File(payload=io.BytesIO(Path("upload.edi").read_bytes()))
    response = submit_outbound_message.sync(client=client, body=body, idempotency_key="PO-1")
    submission = expect(models.Submission, response)
    print("submission", submission.sha256)
    save("sent.edi", download_outbound_content.sync(submission.outbound_id, client=client))


def main() -> None:
    # Python compiles a module when it is imported. Package models imports all of its own.
    for module in pkgutil.walk_packages(api.__path__, f"{api.__name__}."):
        importlib.import_module(module.name)

    client = AuthenticatedClient(base_url=os.environ["API_URL"], token=os.environ["API_TOKEN"])
    read_documents(client)
    decide(client)
    submit(client)
    save("configuration.yaml", export_configuration.sync(client=client))


if __name__ == "__main__":
    main()
