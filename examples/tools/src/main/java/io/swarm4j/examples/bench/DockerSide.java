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
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Operates one service on a swarm, as a user would. It makes changes with the docker CLI, and polls
 * the Engine API until they are complete.
 */
final class DockerSide implements AutoCloseable {
  /**
   * The image of the tasks. Both orchestrators contact its registry before they start a task, so
   * the name has an address that refuses connections immediately.
   */
  static final String IMAGE = "127.0.0.1:1/customer";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private static final Duration MIN_PAUSE = Duration.ofMillis(10);

  /**
   * The maximum poll interval, which is the interval that the docker CLI uses when it waits for a
   * service.
   */
  private static final Duration MAX_PAUSE = Duration.ofMillis(200);

  private final String address;
  private final String name;
  private final DockerHttpClient swarm;
  private final DockerHttpClient engine;

  /**
   * Creates a client for a swarm.
   *
   * @param address the address of the swarm's Engine API
   * @param engine the address of the Docker Engine that runs the swarm's containers
   * @param name the name of the service to operate on
   */
  DockerSide(String address, String engine, String name) {
    this.address = address;
    this.name = name;
    this.swarm = client(address);
    this.engine = client(engine);
  }

  private static DockerHttpClient client(String address) {
    return new ZerodepDockerHttpClient.Builder().dockerHost(URI.create(address)).build();
  }

  /**
   * Creates the service and waits until all its tasks are running. A label makes Swarm4J drain a
   * node in the same way as Docker, instead of moving the tasks gradually.
   */
  void create(int replicas) {
    docker(
        "service create -d --no-resolve-image --update-parallelism 0 --update-monitor 1ms"
            + " --restart-delay 0s --label swarm4j.moves.on-drain=at-once --name "
            + name
            + " --replicas "
            + replicas
            + " "
            + IMAGE);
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

  /** Returns the process of one of the service's containers on the engine. */
  ProcessHandle anyTask() {
    String id = containers(false).path(0).path("Id").asText();
    return ProcessHandle.of(get(engine, "/containers/" + id + "/json").at("/State/Pid").asLong())
        .orElseThrow();
  }

  /** Causes a fault, and waits until new tasks run in place of the given number of tasks. */
  void awaitReplacements(int count, Runnable fault) {
    Set<String> before = runningTasks();
    fault.run();
    await(() -> runningTasks().stream().filter(id -> !before.contains(id)).count() >= count);
  }

  /** Returns the id of the only node with the role. */
  String node(String role) {
    return get(swarm, "/nodes?filters=" + encoded("{\"role\":[\"" + role + "\"]}"))
        .path(0)
        .path("ID")
        .asText();
  }

  void awaitReady(String node) {
    await(() -> get(swarm, "/nodes/" + node).at("/Status/State").asText().equals("ready"));
  }

  void awaitDeletedContainers() {
    await(() -> containers(true).isEmpty());
  }

  /** Removes the service and waits until none of its containers is running. */
  void remove() {
    docker("service rm " + name);
    await(() -> containers(false).isEmpty());
  }

  void docker(String command) {
    List<String> words = new ArrayList<>(List.of("docker", "-H", address));
    words.addAll(List.of(command.split(" ")));
    TestBed.execute(words);
  }

  private int running() {
    return runningTasks().size();
  }

  private Set<String> runningTasks() {
    Set<String> ids = new HashSet<>();
    String filter = "{\"service\":[\"" + name + "\"],\"desired-state\":[\"running\"]}";
    for (JsonNode task : get(swarm, "/tasks?filters=" + encoded(filter))) {
      if (task.at("/Status/State").asText().equals("running")) {
        ids.add(task.path("ID").asText());
      }
    }
    return ids;
  }

  private JsonNode containers(boolean stoppedToo) {
    String filter = "{\"label\":[\"com.docker.swarm.service.name=" + name + "\"]}";
    return get(engine, "/containers/json?all=" + stoppedToo + "&filters=" + encoded(filter));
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
      return JSON.readTree(response.getBody());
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
