package payments;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.util.concurrent.Executors;

/** The HTTP interface of {@link Payments}. */
public final class App {
  private App() {}

  private interface Route {
    Object answer(String query) throws Exception;
  }

  public static void main(String[] args) throws Exception {
    Payments payments = new Payments(System.getenv("DATABASE_URL"), System.getenv("KAFKA_SERVERS"));
    HttpServer server = HttpServer.create(new InetSocketAddress(8080), 0);
    server.setExecutor(Executors.newCachedThreadPool());
    route(server, "/pay/quickly", id -> payments.pay(id, "1"));
    route(server, "/pay/safely", id -> payments.pay(id, "all"));
    route(server, "/unpublished", none -> payments.unpublished());
    route(server, "/leader", none -> payments.partition().leader().id());
    route(server, "/in-sync", none -> payments.partition().isr().size());
    server.start();
  }

  private static void route(HttpServer server, String path, Route route) {
    server.createContext(
        path,
        exchange -> {
          int status = 200;
          Object answer;
          try {
            answer = route.answer(exchange.getRequestURI().getQuery());
          } catch (Exception failure) {
            status = 503;
            answer = failure;
          }
          try (exchange) {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(answer.toString().getBytes(UTF_8));
          }
        });
  }
}
