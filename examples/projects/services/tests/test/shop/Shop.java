package shop;

import io.swarm4j.Swarm;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** An HTTP client that calls the shop through the gateway's published port. */
final class Shop {
  private final HttpClient client = HttpClient.newHttpClient();
  private final URI gateway;

  Shop(Swarm swarm) {
    gateway = swarm.services().uri("shop_gateway", 8080);
  }

  /** Sends a request and returns the response, whatever its status code. */
  HttpResponse<String> send(String method, String path, Duration timeout)
      throws IOException, InterruptedException {
    return client.send(
        HttpRequest.newBuilder(gateway.resolve(path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .timeout(timeout)
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  String get(String path) throws IOException, InterruptedException {
    return successful(send("GET", path, Duration.ofSeconds(60)));
  }

  /** Places an order and returns it as JSON. */
  String order(String item) throws IOException, InterruptedException {
    return successful(send("POST", "/orders?item=" + item, Duration.ofSeconds(60)));
  }

  /**
   * Returns the roles of zk1, zk2 and zk3, in that order. Each is "leader", "follower" or "none".
   */
  List<String> zooKeeperModes() throws IOException, InterruptedException {
    List<String> modes = new ArrayList<>();
    for (String member : List.of("zk1", "zk2", "zk3")) {
      modes.add(get("/zookeeper/" + member));
    }
    return modes;
  }

  private static String successful(HttpResponse<String> response) throws IOException {
    if (response.statusCode() != 200) {
      throw new IOException(response + ": " + response.body());
    }
    return response.body();
  }
}
