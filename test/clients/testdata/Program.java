import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.DefaultApi;
import org.openapitools.client.model.AlertPage;
import org.openapitools.client.model.CloudEvent;
import org.openapitools.client.model.Document;
import org.openapitools.client.model.NewDecision;
import org.openapitools.client.model.Submission;

/** Uses a gateway through the java client from openapi-generator. See clients_test.go for the steps. */
public final class Program {
    private final DefaultApi api;

    private Program(DefaultApi api) {
        this.api = api;
    }

    public static void main(String[] args) throws ApiException, IOException {
        ApiClient client = new ApiClient().setBasePath(System.getenv("API_URL"));
        client.setBearerToken(System.getenv("API_TOKEN"));
        DefaultApi api = new DefaultApi(client);

        Program program = new Program(api);
        program.readDocuments();
        program.decide();
        program.submit();
        save("configuration.yaml", api.exportConfiguration(null, null));
    }

    private static void save(String name, File download) throws IOException {
        Files.move(download.toPath(), Path.of(name));
    }

    private void readDocuments() throws ApiException, IOException {
        for (CloudEvent event : api.listEvents(null, null, null, null, null).getItems()) {
            if (!event.getType().endsWith("document.created")) {
                continue;
            }
            Map<?, ?> data = (Map<?, ?>) event.getData();
            Document document = api.showDocument(UUID.fromString((String) data.get("document_id")), null, null);
            System.out.println("document " + document.getNumber() + " " + document.getPropertyClass());
            if (document.getNumber().equals("INVOIC-1")) {
                save("original.edi", api.rawMessage(document.getPartner(), document.getMessageId(), null, null));
            }
        }
    }

    private void decide() throws ApiException {
        AlertPage alerts = api.listDrift(null, null, null, null, null, null, null, null, null, null, null, null, null);
        UUID alertId = alerts.getItems().get(0).getAlertId();
        System.out.println("drift " + api.showDrift(alertId, null, null, null, null).getState());
        NewDecision decision = new NewDecision()
                .decision(NewDecision.DecisionEnum.KEEP_ORIGINAL)
                .reason(NewDecision.ReasonEnum.SENT_BY_MISTAKE);
        System.out.println("ruling " + api.decideDrift(alertId, decision).getState());
    }

    private void submit() throws ApiException, IOException {
        Submission submission = api.submitOutboundMessage("PO-1", new File("upload.edi"), null, null, null, null);
        System.out.println("submission " + submission.getSha256());
        save("sent.edi", api.downloadOutboundContent(submission.getOutboundId()));
    }
}
