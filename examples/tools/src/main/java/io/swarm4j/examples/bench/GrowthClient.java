package io.swarm4j.examples.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.Swarm;
import io.swarm4j.engine.EngineApi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;

/** A client of the Engine API of an embedded swarm, which owns the API's listener. */
final class GrowthClient implements AutoCloseable {
  /** The number of calls of a list, which alone would be too short to measure. */
  private static final int LISTINGS = 10;

  private final EngineApi api;
  private final GrowthMeter meter;
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  GrowthClient(Swarm swarm, GrowthMeter meter) {
    this.meter = meter;
    this.api =
        EngineApi.of(swarm, "m1")
            .openTcp(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .start();
    get("/_ping");
  }

  /** Measures a request whose response covers all objects. */
  void list(String path) {
    meter.each("GET " + path, LISTINGS, _ -> get(path));
  }

  /** Measures one request for each key, which replaces the {@code %} of the path. */
  void inspect(String path, List<?> keys) {
    meter.each("GET " + path, keys.size(), i -> get(path.replace("%", keys.get(i).toString())));
  }

  /** Measures one list for each key, with a filter that selects that key. */
  void filter(String path, String filter, List<?> keys) {
    meter.each(
        "GET " + path + " by " + filter,
        keys.size(),
        i ->
            get(
                path
                    + "?filters="
                    + URLEncoder.encode("{\"" + filter + "\":[\"" + keys.get(i) + "\"]}", UTF_8)));
  }

  void get(String path) {
    send("GET", path, "");
  }

  void send(String method, String path, String json) {
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create(api.hosts().getFirst().replace("tcp:", "http:") + "/v1.51" + path))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(json))
            .build();
    try {
      HttpResponse<String> answer = client.send(request, HttpResponse.BodyHandlers.ofString());
      if (answer.statusCode() >= 300) {
        throw new IllegalStateException(method + " " + path + ": " + answer.body());
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(stop);
    }
  }

  @Override
  public void close() {
    client.close();
    api.close();
  }
}
