package io.swarm4j.examples.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import io.swarm4j.examples.TestBed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Operates one service on a swarm, as a user would. It makes changes with the docker CLI, and polls
 * the Engine API until they are complete.
 */
final class DockerSide implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private static final Duration MIN_PAUSE = Duration.ofMillis(10);

  /**
   * The maximum poll interval, which is the interval that the docker CLI uses when it waits for a
   * service.
   */
  private static final Duration MAX_PAUSE = Duration.ofMillis(200);

  private final String address;
  private final String name;
  private final String image;
  private final DockerHttpClient swarm;
  private final DockerHttpClient engine;

  /**
   * Creates a client for a swarm.
   *
   * @param address the address of the swarm's Engine API
   * @param engine the address of the Docker Engine that runs the swarm's containers
   * @param name the name of the service to operate on
   */
  DockerSide(String address, String engine, String name, String image) {
    this.address = address;
    this.name = name;
    this.image = image;
    this.swarm = client(address);
    this.engine = client(engine);
  }

  private static DockerHttpClient client(String address) {
    return new ZerodepDockerHttpClient.Builder().dockerHost(URI.create(address)).build();
  }

  /** Creates the service and waits until all its tasks are running. */
  void create(int replicas) {
    docker(
        "service create -d --no-resolve-image --update-parallelism 0 --update-monitor 1ms --name "
            + name
            + " --replicas "
            + replicas
            + " "
            + image);
    await(() -> running() == replicas);
  }

  /**
   * Adds an environment variable to the service and waits until all its tasks have been replaced.
   */
  void update(int replicas) {
    docker("service update -d --no-resolve-image --env-add A=b " + name);
    await(() -> isUpdated() && running() == replicas);
  }

  private boolean isUpdated() {
    return get(swarm, "/services/" + name).at("/UpdateStatus/State").asText().equals("completed");
  }

  /** Scales the service, and waits until exactly that many tasks and containers are running. */
  void scale(int replicas) {
    docker("service scale -d " + name + "=" + replicas);
    await(() -> running() == replicas && containers() == replicas);
  }

  /** Removes the service and waits until none of its containers is running. */
  void remove() {
    docker("service rm " + name);
    await(() -> containers() == 0);
  }

  private void docker(String command) {
    List<String> words = new ArrayList<>(List.of("docker", "-H", address));
    words.addAll(List.of(command.split(" ")));
    TestBed.execute(words);
  }

  private int running() {
    int count = 0;
    String filter = "{\"service\":[\"" + name + "\"],\"desired-state\":[\"running\"]}";
    for (JsonNode task : get(swarm, "/tasks?filters=" + encoded(filter))) {
      if (task.at("/Status/State").asText().equals("running")) {
        count++;
      }
    }
    return count;
  }

  private int containers() {
    String filter = "{\"label\":[\"com.docker.swarm.service.name=" + name + "\"]}";
    return get(engine, "/containers/json?filters=" + encoded(filter)).size();
  }

  private static String encoded(String filter) {
    return URLEncoder.encode(filter, StandardCharsets.UTF_8);
  }

  private static JsonNode get(DockerHttpClient client, String path) {
    DockerHttpClient.Request request =
        DockerHttpClient.Request.builder()
            .method(DockerHttpClient.Request.Method.GET)
            .path("/v1.41" + path)
            .build();
    try (DockerHttpClient.Response response = client.execute(request)) {
      return new ObjectMapper().readTree(response.getBody());
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static void await(BooleanSupplier condition) {
    long begin = System.nanoTime();
    while (!condition.getAsBoolean()) {
      Duration waited = Duration.ofNanos(System.nanoTime() - begin);
      if (waited.compareTo(LIMIT) > 0) {
        throw new IllegalStateException("the change of the service did not finish within " + LIMIT);
      }
      try {
        Thread.sleep(pauseAfter(waited).toMillis());
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted", stop);
      }
    }
  }

  /**
   * Returns the pause before the next poll, which is a twentieth of the time waited so far, within
   * fixed limits. The pause grows because frequent polls would take CPU time from the operation
   * that is being awaited.
   */
  private static Duration pauseAfter(Duration waited) {
    Duration part = waited.dividedBy(20);
    if (part.compareTo(MIN_PAUSE) < 0) {
      return MIN_PAUSE;
    }
    return part.compareTo(MAX_PAUSE) > 0 ? MAX_PAUSE : part;
  }

  @Override
  public void close() {
    for (DockerHttpClient client : List.of(swarm, engine)) {
      try {
        client.close();
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }
  }
}
