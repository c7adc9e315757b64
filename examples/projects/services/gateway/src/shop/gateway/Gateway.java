package shop.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executors;

/**
 * The shop's entry point. It forwards requests to the orders service, and reports the role of each
 * ZooKeeper member.
 */
public final class Gateway {
  private static final Map<String, String> ENV = System.getenv();
  private static final URI ORDERS =
      URI.create(ENV.getOrDefault("ORDERS_URL", "http://orders:8080"));
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final int MEMBER_MILLIS = 2_000;

  private Gateway() {}

  public static void main(String[] args) throws IOException {
    int port = Integer.parseInt(ENV.getOrDefault("GATEWAY_PORT", "8080"));
    HttpServer server = HttpServer.create(new InetSocketAddress(port), 0);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/", Gateway::forward);
    for (String member : new String[] {"zk1", "zk2", "zk3"}) {
      server.createContext("/zookeeper/" + member, exchange -> reply(exchange, 200, mode(member)));
    }
    server.start();
    System.out.println("the gateway listens on port " + port);
  }

  private static void forward(HttpExchange exchange) throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(ORDERS + exchange.getRequestURI().toString()))
            .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.noBody());
    // Without ORDERS_TIMEOUT the gateway has a deliberate bug. The JDK's HTTP client has no default
    // timeout, so a request can wait forever.
    if (ENV.containsKey("ORDERS_TIMEOUT")) {
      request.timeout(Duration.parse(ENV.get("ORDERS_TIMEOUT")));
    }
    try {
      HttpResponse<String> response =
          CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
      reply(exchange, response.statusCode(), response.body());
    } catch (HttpTimeoutException late) {
      reply(exchange, 504, "orders: " + late);
    } catch (IOException | InterruptedException failure) {
      System.out.println(exchange.getRequestURI() + " has failed: " + failure);
      reply(exchange, 502, "orders: " + failure);
    }
  }

  /**
   * Returns the role that a ZooKeeper member reports: "leader" or "follower". Returns "none" if the
   * member is unreachable or reports no role.
   */
  private static String mode(String member) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(member, 2181), MEMBER_MILLIS);
      socket.setSoTimeout(MEMBER_MILLIS);
      socket.getOutputStream().write("srvr".getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8)
          .lines()
          .filter(line -> line.startsWith("Mode: "))
          .map(line -> line.substring("Mode: ".length()))
          .findFirst()
          .orElse("none");
    } catch (IOException unreachable) {
      return "none";
    }
  }

  private static void reply(HttpExchange exchange, int status, String text) throws IOException {
    try (exchange) {
      byte[] body = text.getBytes(UTF_8);
      exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
