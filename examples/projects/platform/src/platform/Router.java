package platform;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.swarm4j.model.SwarmException;
import java.io.*;
import java.net.*;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.*;
import java.util.regex.*;

/** Passes each connection to the app that its first request names, and wakes that if it sleeps. */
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
        threads.submit(() -> {
          client.getInputStream().transferTo(task.getOutputStream());
          task.shutdownOutput();
          return null;
        });
        return task.getInputStream().transferTo(client.getOutputStream());
      }
    }
  }

  /** Null if there is no such app, or none of its tasks gets ready in 20 s. */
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

  /** The map needs no leader, but may not have an app yet that was deployed a moment ago. */
  private App find(String host) {
    App known = routes.get(host);
    return known != null ? known : platform.apps.find(host).map(it -> it.value()).orElse(null);
  }

  /** The request line and headers, at most 16 KiB of them. */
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
