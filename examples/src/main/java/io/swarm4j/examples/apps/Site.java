package io.swarm4j.examples.apps;

import io.swarm4j.agent.jvm.JvmTask;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A small HTTP server for the sample applications. In addition to the application's own pages, it
 * serves three standard ones. {@code /} lists the pages, {@code /inspect} shows the task and the
 * addresses of the connection, and {@code /critical} makes the task exit with an error.
 */
final class Site {
  static final int PORT = 3000;

  private static final int IDLE_MILLIS = 30_000;
  private static final int LAST_ANSWERS_MILLIS = 2_000;

  private final JvmTask task;
  private final Map<String, Page> pages = new TreeMap<>();

  /**
   * Lets a shutdown wait until all connections have closed. Each open connection is registered as a
   * party of the phaser, and the initial party is the server itself.
   */
  private final Phaser clients = new Phaser(1);

  /** Handles the requests for one path. It may be called by several threads at once. */
  @FunctionalInterface
  interface Page {
    Reply answer(AppRequest request) throws Exception;
  }

  Site(JvmTask task, String title) {
    this.task = task;
    page("/", request -> Reply.text(title + " - " + task.name() + " - " + pages.keySet()));
    page("/inspect", this::inspect);
    page("/critical", this::critical);
  }

  /**
   * Adds a page. A path that ends in a slash also matches all paths below it, except for the root
   * path.
   */
  Site page(String path, Page page) {
    pages.put(path, page);
    return this;
  }

  /** Serves requests until the task is asked to stop. */
  void serve() throws IOException, InterruptedException {
    task.serve(PORT, this::counted);
    task.awaitStop();
    awaitClients();
  }

  private void counted(Socket socket) throws IOException {
    clients.register();
    try {
      connection(socket);
    } finally {
      clients.arriveAndDeregister();
    }
  }

  /**
   * Waits up to two seconds for open connections to close. The next response on a keep-alive
   * connection tells the client to close it, so that the client reconnects to another task.
   */
  private void awaitClients() throws InterruptedException {
    int phase = clients.arrive();
    try {
      clients.awaitAdvanceInterruptibly(phase, LAST_ANSWERS_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException silent) {
      task.out().println("closing connections that have sent no further request");
    }
  }

  private void connection(Socket socket) throws IOException {
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(IDLE_MILLIS);
    InputStream in = new BufferedInputStream(socket.getInputStream());
    boolean more = true;
    while (more) {
      HttpText message;
      try {
        message = HttpText.read(in);
      } catch (EOFException | SocketTimeoutException done) {
        return;
      }
      more = message.keepsAlive() && !task.stopping();
      Reply reply = answer(message, socket);
      send(reply, more, socket);
      if (reply.afterwards() != null) {
        reply.afterwards().run();
      }
    }
  }

  private Reply answer(HttpText message, Socket socket) {
    String[] words = message.firstLine().split(" ");
    if (words.length != 3 || !words[1].startsWith("/")) {
      return Reply.text(400, "the request line is malformed: " + message.firstLine());
    }
    if (!words[0].equals("GET")) {
      return Reply.text(405, words[0] + " is not supported; use GET");
    }
    try {
      AppRequest request =
          AppRequest.of(words[1], socket.getLocalSocketAddress(), socket.getRemoteSocketAddress());
      Page page = find(request.path());
      if (page == null) {
        task.err().println("404 " + request.path());
        return Reply.text(
            404, "there is no page " + request.path() + "; the pages are " + pages.keySet());
      }
      return page.answer(request);
    } catch (IllegalArgumentException malformed) {
      return Reply.text(400, String.valueOf(malformed.getMessage()));
    } catch (Exception failure) {
      task.err().println("500 " + words[1] + ": " + failure);
      return Reply.text(500, failure.toString());
    }
  }

  private @Nullable Page find(String path) {
    Page exact = pages.get(path);
    if (exact != null) {
      return exact;
    }
    return pages.entrySet().stream()
        .filter(entry -> entry.getKey().length() > 1 && entry.getKey().endsWith("/"))
        .filter(entry -> path.startsWith(entry.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(null);
  }

  private static void send(Reply reply, boolean keepAlive, Socket socket) throws IOException {
    byte[] body = reply.body().getBytes(StandardCharsets.UTF_8);
    String head =
        String.format(
            Locale.ROOT,
            "HTTP/1.1 %d %s\n"
                + "Content-Type: %s; charset=utf-8\n"
                + "Content-Length: %d\n"
                + "Connection: %s\n\n",
            reply.status(),
            reply.isOk() ? "OK" : "Failed",
            reply.type(),
            body.length,
            keepAlive ? "keep-alive" : "close");
    HttpText.write(socket.getOutputStream(), head, body);
  }

  private Reply inspect(AppRequest request) {
    return Reply.json(
        String.format(
            Locale.ROOT,
            """
            {"host":"%s","task":"%s","id":"%s","local":"%s","remote":"%s"}\
            """,
            task.hostname(),
            task.name(),
            task.id(),
            text(request.local()),
            text(request.remote())));
  }

  private static String text(java.net.SocketAddress address) {
    return address.toString().replaceFirst("^.*/", "");
  }

  private Reply critical(AppRequest request) {
    int code = Integer.parseInt(request.query().getOrDefault("code", "1"));
    return Reply.text(500, "critical failure: the app is shutting down with code " + code)
        .then(() -> {
          task.err().println("critical failure, requested by " + text(request.remote()));
          task.exit(code);
        });
  }
}
