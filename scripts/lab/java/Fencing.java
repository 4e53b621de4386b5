import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/**
 * Finds a mistake with the lab: after a pause, two workers hold one lock.
 *
 * <pre>
 * javac -d classes *.java &amp;&amp; java -cp classes Fencing
 * </pre>
 */
public final class Fencing {
  private Fencing() {}

  /** What the lock protects. */
  private static final class Ledger {
    private final boolean checksFence;
    private long highest;
    private String entry = "";

    Ledger(boolean checksFence) {
      this.checksFence = checksFence;
    }

    void write(String text, long fence) {
      if (checksFence && fence < highest) {
        return;
      }
      highest = fence;
      entry = text;
    }
  }

  private static HttpResponse<String> put(String url, String body)
      throws IOException, InterruptedException {
    var request = HttpRequest.newBuilder(URI.create(url))
        .version(HttpClient.Version.HTTP_1_1)
        .PUT(HttpRequest.BodyPublishers.ofString(body));
    return HttpClient.newHttpClient().send(
        request.build(), HttpResponse.BodyHandlers.ofString());
  }

  /** Takes the lock through this agent, and returns its fencing number. */
  private static long acquire(String agent)
      throws IOException, InterruptedException {
    var api = "http://" + agent + "/v1/";
    var made = put(api + "session/create", "{\"TTL\": \"10s\"}");
    var session = made.body().split("\"")[3]; // of {"ID":"..."}
    var answer = put(api + "kv/ledger?acquire=" + session, "");
    if (!answer.body().strip().equals("true")) {
      throw new IOException("another session holds the lock");
    }
    return answer.headers().firstValueAsLong("X-Praetor-Fence").orElseThrow();
  }

  private static String lastEntry(Ledger ledger)
      throws IOException, InterruptedException {
    try (var lab = new PraetorLab("-clients=2")) {
      var first = acquire(lab.address("d"));
      // The first worker's machine stands still just before it writes.
      lab.play("pause d", "skip 1m");
      ledger.write("second", acquire(lab.address("e")));
      lab.play("resume d");
      ledger.write("first", first);
    }
    return ledger.entry;
  }

  public static void main(String[] arguments)
      throws IOException, InterruptedException {
    var careless = lastEntry(new Ledger(false));
    var careful = lastEntry(new Ledger(true));
    var line = "%s the fencing number the %s worker writes last%n";
    System.out.printf(line, "without", careless);
    System.out.printf(line, "with", careful);
    System.exit(careful.equals("second") ? 0 : 1);
  }
}
