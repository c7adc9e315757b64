package io.swarm4j.examples.bench;

import com.sun.net.httpserver.HttpServer;
import io.swarm4j.examples.harness.CommandLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * The HTTP application of a {@link MemberApplication} without Swarm4J. It confirms every command of
 * a {@link BenchProcess}, and exits when its input ends.
 */
final class PlainApplication {
  private PlainApplication() {}

  public static void main(String[] args) throws IOException {
    serveHttp();
    CommandLoop.run(Runnable::run, words -> "");
    System.exit(0);
  }

  static void serveHttp() throws IOException {
    HttpServer http =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    http.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(204, -1);
          }
        });
    http.start();
  }
}
