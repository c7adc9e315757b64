package accounts;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;

/** A service that asks the service {@code customers} whom a statement is for. */
public final class Statements {
  private Statements() {}

  public static void main(String[] args) throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress(8080), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(customer());
          }
        });
    server.start();
  }

  private static byte[] customer() throws IOException {
    URLConnection call = URI.create("http://customers:3000/customer/1").toURL().openConnection();
    call.setConnectTimeout(3000);
    call.setReadTimeout(3000);
    try (InputStream answer = call.getInputStream()) {
      return answer.readAllBytes();
    } catch (IOException unreachable) {
      return "unknown customer".getBytes(StandardCharsets.UTF_8);
    }
  }
}
