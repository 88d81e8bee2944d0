import io.xlate.edi.schema.*;
import io.xlate.edi.stream.*;
import java.io.*;
import java.nio.file.*;

/**
 * Runs {@link Server} with its arguments. A payload that arrives under the path /validated/ is also parsed by StAEDI, and
 * validated against the schema in the system property {@code schema}. A finding fails the request.
 */
public class StaediServer {
  public static void main(String[] args) throws Exception {
    Schema schema = SchemaFactory.newFactory().createSchema(Path.of(System.getProperty("schema")).toUri().toURL());
    EDIInputFactory factory = EDIInputFactory.newFactory();
    Server.serve(args, payload -> validate(factory, schema, payload));
  }

  static void validate(EDIInputFactory factory, Schema schema, Path payload) {
    int messages = 0;
    try (var in = new BufferedInputStream(Files.newInputStream(payload)); var reader = factory.createEDIStreamReader(in, "ISO-8859-1")) {
      while (reader.hasNext()) {
        EDIStreamEvent event = reader.next();
        if (event == EDIStreamEvent.START_TRANSACTION) {
          reader.setTransactionSchema(schema);
          messages++;
        } else if (event.isError()) {
          throw new IllegalArgumentException(reader.getErrorType() + " " + reader.getLocation());
        }
      }
    } catch (IOException | EDIStreamException e) {
      throw new IllegalArgumentException(e);
    }
    if (messages == 0) throw new IllegalArgumentException("the payload has no message");
  }
}
