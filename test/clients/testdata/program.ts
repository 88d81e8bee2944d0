// Uses a gateway through the typescript-fetch client from openapi-generator. See clients_test.go for the steps.

import { readFile, writeFile } from "node:fs/promises";
import { Configuration, DefaultApi } from "./client";

const api = new DefaultApi(new Configuration({ basePath: process.env.API_URL, accessToken: process.env.API_TOKEN }));

async function save(name: string, file: Blob): Promise<void> {
  await writeFile(name, new Uint8Array(await file.arrayBuffer()));
}

async function readDocuments(): Promise<void> {
  for (const event of (await api.listEvents()).items) {
    if (!event.type.endsWith("document.created")) {
      continue;
    }
    const data = event.data as { document_id: string };
    const document = await api.showDocument({ documentId: data.document_id });
    console.log("document", document.number, document._class);
    if (document.number === "INVOIC-1") {
      await save("original.edi", await api.rawMessage({ partner: document.partner, messageId: document.messageId }));
    }
  }
}

async function decide(): Promise<void> {
  const { alertId } = (await api.listDrift()).items[0];
  console.log("drift", (await api.showDrift({ alertId })).state);
  const ruling = await api.decideDrift({ alertId, newDecision: { decision: "keep_original", reason: "sent_by_mistake" } });
  console.log("ruling", ruling.state);
}

async function submit(): Promise<void> {
  const body = new Blob([new Uint8Array(await readFile("upload.edi"))]);
  const submission = await api.submitOutboundMessage({ idempotencyKey: "PO-1", body });
  console.log("submission", submission.sha256);
  await save("sent.edi", await api.downloadOutboundContent({ outboundId: submission.outboundId }));
}

async function main(): Promise<void> {
  await readDocuments();
  await decide();
  await submit();
  await save("configuration.yaml", await api.exportConfiguration());
}

main().catch((error: unknown) => {
  console.error(error);
  process.exitCode = 1;
});
