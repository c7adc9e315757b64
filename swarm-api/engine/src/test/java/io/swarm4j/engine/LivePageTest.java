package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.model.ServiceSpec;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LivePageTest {
  private static int status(HttpClient client, String method, URI uri)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(uri).method(method, HttpRequest.BodyPublishers.noBody()).build();
    return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  @Test
  void onlyTheAddressWithTheTokenShowsThePageAndNoneChangesTheSwarm() throws Exception {
    try (Swarm swarm =
            Swarm.builder().network(false).image("idle", task -> task.awaitStop()).start();
        LivePage page = LivePage.open(swarm, 0);
        LivePage other = LivePage.open(swarm, 0);
        HttpClient client = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build()) {
      swarm.services().create(ServiceSpec.of("web", "idle"));
      URI uri = page.uri();

      assertThat(uri.getHost()).isEqualTo("127.0.0.1");
      for (String path : List.of("", "app.js", "history")) {
        assertThat(status(client, "GET", uri.resolve(path))).as(path).isEqualTo(200);
      }
      for (String path :
          List.of("/", "/dashboard/", "/services", "../services", other.uri().getPath())) {
        assertThat(status(client, "GET", uri.resolve(path))).as(path).isEqualTo(404);
      }
      assertThat(status(client, "DELETE", uri.resolve("services/web"))).isEqualTo(405);
      assertThat(status(client, "DELETE", uri.resolve("/services/web"))).isEqualTo(404);
      assertThat(swarm.services().list()).hasSize(1);
    }
  }
}
