import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts {@code praetor lab} for a test, gives it faults and ends it. Copy this
 * file into your project; it needs Java 17 alone. The cluster ends with
 * {@link #close}, or with this process.
 *
 * <pre>
 * try (var lab = new PraetorLab("-servers=5")) {
 *   lab.play("isolate leader");
 *   myClient(lab.address("a"));
 * }
 * </pre>
 */
public final class PraetorLab implements AutoCloseable {
  private static final String READY = "The lab is ready at ";

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Process process;
  private final String control;

  /** Takes the flags of {@code praetor lab}. PRAETOR_BIN names the program. */
  public PraetorLab(String... flags) throws IOException {
    var program = System.getenv().getOrDefault("PRAETOR_BIN", "praetor");
    var command = new ArrayList<>(List.of(program, "lab", "-until-eof"));
    command.addAll(List.of(flags));
    process = new ProcessBuilder(command)
        .redirectError(ProcessBuilder.Redirect.INHERIT).start();
    var line = process.inputReader().readLine();
    if (line == null || !line.startsWith(READY)) {
      close();
      throw new IOException("failed to start praetor lab; see its output");
    }
    control = line.substring(READY.length());
  }

  /** Plays the steps in order, and returns after the last. */
  public void play(String... steps) throws IOException, InterruptedException {
    var story = HttpRequest.BodyPublishers.ofString(String.join("\n", steps));
    call(request("steps").POST(story));
  }

  /** HOST:PORT of the HTTP API of a node: "a", "b", ... or "leader". */
  public String address(String node) throws IOException, InterruptedException {
    return call(request("address/" + node));
  }

  /** A JSON array with Name, HTTP, DNS, State, Role, Term and Applied. */
  public String nodes() throws IOException, InterruptedException {
    return call(request("nodes"));
  }

  @Override
  public void close() throws IOException {
    process.getOutputStream().close();
    process.onExit().join();
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(
        URI.create("http://" + control + "/v1/lab/" + path));
  }

  private String call(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    var answer =
        client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    if (answer.statusCode() != 200) {
      throw new IOException(answer.body());
    }
    return answer.body();
  }
}
