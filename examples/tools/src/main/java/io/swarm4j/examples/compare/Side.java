package io.swarm4j.examples.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A client for one of the two single-node swarms under comparison. It runs commands with the docker
 * CLI and reads the state through the Engine API.
 */
final class Side implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final String address;
  private final Path folder;
  private final DockerHttpClient http;
  private final JsonNode settings;

  /**
   * Creates a client for the node whose Engine API has the given address.
   *
   * @param folder the folder for the CLI's configuration and output
   */
  Side(String address, Path folder) throws IOException {
    this.address = address;
    this.folder = Files.createDirectories(folder);
    this.http =
        new ZerodepDockerHttpClient.Builder()
            .dockerHost(URI.create(address))
            .responseTimeout(TIMEOUT)
            .build();
    this.settings = get("/swarm").path("Spec");
  }

  /** The exit code of a command, and its standard output and error output combined. */
  record Answer(int exit, String text) {}

  /** Starts a docker command. Pass the returned process to {@link #answer} to get the result. */
  Process begin(Step step) throws IOException {
    List<String> words =
        new ArrayList<>(List.of("docker", "--config", folder.toString(), "-H", address));
    words.addAll(step.words());
    Process process =
        new ProcessBuilder(words)
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("output").toFile())
            .start();
    try (OutputStream input = process.getOutputStream()) {
      input.write(step.input().getBytes(UTF_8));
    }
    return process;
  }

  Answer answer(Process process) throws IOException, InterruptedException {
    if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      process.destroyForcibly();
      return new Answer(-1, "the command did not exit within " + TIMEOUT.toSeconds() + " s");
    }
    return new Answer(process.exitValue(), Files.readString(folder.resolve("output")));
  }

  /**
   * Sends a GET request to the Engine API and returns the JSON response, or a {@code MissingNode}
   * if the status is not 200.
   */
  JsonNode get(String path) {
    return send(Request.builder().method(Request.Method.GET), path);
  }

  /**
   * Requests the removal of the services and other objects that the test's command sequences
   * create, and returns whether none was left. Call this method repeatedly until it returns true.
   * That last call also resets the node and the swarm settings.
   */
  boolean clear() {
    boolean clean = removeAll("services", "ID");
    for (JsonNode task : get("/tasks")) {
      clean &= Snapshot.isInert(task);
    }
    clean = clean && get("/containers/json").isEmpty();
    clean = clean && removeAll("secrets", "ID") && removeAll("configs", "ID");
    clean = clean && removeAll("networks", "Id");
    if (clean) {
      JsonNode node = get("/nodes").path(0);
      ObjectNode plain = JSON.createObjectNode().put("Role", "manager");
      update("/nodes/" + node.path("ID").asText(), node, plain.put("Availability", "active"));
      update("/swarm", get("/swarm"), settings);
    }
    return clean;
  }

  /**
   * Describes the remaining tasks and networks, for the error message when the swarm cannot be
   * emptied.
   */
  String leftovers() {
    return "tasks "
        + get("/tasks").findValues("Status")
        + ", networks "
        + get("/networks").findValuesAsText("Name");
  }

  private boolean removeAll(String kind, String id) {
    boolean none = true;
    for (JsonNode each : get("/" + kind)) {
      if (!kind.equals("networks") || Snapshot.isUsersNetwork(each)) {
        none = false;
        send(
            Request.builder().method(Request.Method.DELETE),
            "/" + kind + "/" + each.path(id).asText());
      }
    }
    return none;
  }

  private void update(String path, JsonNode present, JsonNode spec) {
    send(
        Request.builder()
            .method(Request.Method.POST)
            .putHeader("Content-Type", "application/json")
            .bodyBytes(spec.toString().getBytes(UTF_8)),
        path + "/update?version=" + present.at("/Version/Index").asLong());
  }

  private JsonNode send(Request.Builder request, String path) {
    try (DockerHttpClient.Response response = http.execute(request.path(path).build())) {
      byte[] body = response.getBody().readAllBytes();
      return response.getStatusCode() == 200 ? JSON.readTree(body) : MissingNode.getInstance();
    } catch (IOException failure) {
      throw new UncheckedIOException(address + path, failure);
    }
  }

  @Override
  public void close() throws IOException {
    http.close();
  }
}
