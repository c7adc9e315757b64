package platform;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.swarm4j.model.SwarmException;
import java.io.*;
import java.net.*;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.*;
import java.util.regex.*;

/**
 * Forwards each connection to the app named in the Host header of its first request, and wakes the
 * app if it is asleep.
 */
final class Router {
  private static final Pattern HOST = Pattern.compile("\r\nhost: *([^:\\s]+)");

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Map<String, App> routes = new ConcurrentHashMap<>();
  private final Platform platform;

  Router(Platform platform) {
    this.platform = platform;
    platform.apps.watch((host, app) -> routes.compute(host, (key, old) -> app.orElse(null)));
  }

  void serve(ServerSocket listener) throws IOException {
    while (true) {
      Socket client = listener.accept();
      threads.submit(() -> route(client));
    }
  }

  private long route(Socket client) throws IOException, InterruptedException {
    try (client) {
      client.setSoTimeout(60_000);
      String head = head(client.getInputStream());
      Matcher named = HOST.matcher(head.toLowerCase(Locale.ROOT));
      String host = named.find() ? named.group(1) : "none";
      try (Socket task = connect(host)) {
        if (task == null) {
          String status = find(host) != null ? "503 App Unavailable" : "404 No Such App";
          client.getOutputStream().write(("HTTP/1.0 " + status + "\r\n\r\n").getBytes(ISO_8859_1));
          return 0;
        }
        task.setSoTimeout(60_000);
        task.getOutputStream().write(head.getBytes(ISO_8859_1));
        threads.submit(
            () -> {
              client.getInputStream().transferTo(task.getOutputStream());
              task.shutdownOutput();
              return null;
            });
        return task.getInputStream().transferTo(client.getOutputStream());
      }
    }
  }

  /**
   * Opens a connection to a task of the app, waking the app if necessary. Returns null if there is
   * no such app, or if none of its tasks becomes ready within 20 seconds.
   */
  private Socket connect(String host) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    for (App app; (app = find(host)) != null && System.nanoTime() - end < 0; ) {
      try {
        if (app.asleep()) {
          platform.wake(host);
        }
        return platform.servicesOf(app.tenant()).connect(app.name(), Platform.APP_PORT);
      } catch (IOException | SwarmException notYet) {
        Thread.sleep(50);
      }
    }
    return null;
  }

  /**
   * Returns the app with this host name, or null if there is none. The local map is checked first
   * because it works without a leader. The map may not yet contain an app that was just deployed,
   * so the stored records are the fallback.
   */
  private App find(String host) {
    App known = routes.get(host);
    return known != null ? known : platform.apps.find(host).map(it -> it.value()).orElse(null);
  }

  /** Reads the request line and the headers of an HTTP request, up to 16 KiB. */
  static String head(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    for (int next; head.length() < 16_384 && (next = in.read()) >= 0; ) {
      if (head.append((char) next).indexOf("\r\n\r\n", head.length() - 4) >= 0) {
        break;
      }
    }
    return head.toString();
  }
}
