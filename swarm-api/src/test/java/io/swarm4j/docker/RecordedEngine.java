package io.swarm4j.docker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.engine.http.HttpLimits;
import io.swarm4j.engine.internal.http.HttpServer;
import io.swarm4j.engine.internal.http.Listen;
import io.swarm4j.engine.internal.http.Outlet;
import io.swarm4j.engine.internal.http.Request;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.http.Sink;
import io.swarm4j.time.RealTime;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A fake Docker Engine with one image, one network and one container. It replays responses that
 * were recorded from version 28.5.2.
 *
 * <p>The responses of version 29 are derived from these recordings. They omit the fields that API
 * version 1.52 has removed, and add the container fields of 29.7. A real engine restores the
 * removed fields for older clients, but this fake does not.
 */
final class RecordedEngine implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String CONTAINER = read("running.json").get("Id").asText();

  /** An engine version, with the minor numbers of its newest and oldest API version. */
  enum Version {
    V28(51, 24),
    V29(55, 44);

    private final int newest;
    private final int oldest;

    Version(int newest, int oldest) {
      this.newest = newest;
      this.oldest = oldest;
    }
  }

  private volatile int newest;
  private volatile int oldest;
  private final Path socket;
  private final HttpServer server;
  private final Map<String, JsonNode> told = new ConcurrentHashMap<>();
  private final CompletableFuture<Sink> events = new CompletableFuture<>();
  private volatile boolean exited;
  private volatile boolean networkInUse;

  RecordedEngine(Path folder, Version version) {
    this(folder, version.newest, version.oldest);
  }

  /** Creates an engine that supports the API versions from 1.{@code oldest} to 1.{@code newest}. */
  RecordedEngine(Path folder, int newest, int oldest) {
    this.newest = newest;
    this.oldest = oldest;
    socket = folder.resolve("engine.sock");
    server =
        HttpServer.start(
            "recorded",
            new RealTime(),
            List.of(new Listen.Unix(socket)),
            HttpLimits.DEFAULT,
            request -> CompletableFuture.completedFuture(answer(request)),
            Outlet.NONE);
  }

  EngineAddress address() {
    return EngineAddress.of("unix://" + socket);
  }

  /** Returns the last request body for each path. */
  Map<String, JsonNode> told() {
    return told;
  }

  /** Marks the container as exited, and sends the corresponding event. */
  void endContainer() {
    exited = true;
    ObjectNode event = (ObjectNode) read("died.json");
    if (is29()) {
      event.remove(List.of("status", "id", "from"));
    }
    events.thenAccept(sink -> sink.write((event + "\n").getBytes(UTF_8)));
  }

  /** Changes the supported API versions without notifying the clients. */
  void upgrade(int newNewest, int newOldest) {
    newest = newNewest;
    oldest = newOldest;
  }

  /** Makes all later requests to remove the network fail. */
  void useNetwork() {
    networkInUse = true;
  }

  private Response answer(Request request) {
    if (request.path().equals("/_ping")) {
      return Response.empty(200).withHeader("Api-Version", "1." + newest);
    }
    if (request.path().equals("/version")) {
      return json(200, JSON.createObjectNode().put("MinAPIVersion", "1." + oldest));
    }
    int spoken = Integer.parseInt(request.segments().get(0).replace("v1.", ""));
    if (spoken < oldest) {
      return refusal(400, "client version is too old");
    }
    String path = request.path().replaceFirst("^/v[0-9.]+", "");
    JsonNode body = parse(request.body());
    if (!body.isMissingNode()) {
      told.put(path, body);
    }
    if (body.findValue("Subpath") != null && spoken < 45) {
      return refusal(400, "VolumeOptions.Subpath needs API v1.45 or newer");
    }
    return switch (request.method() + " " + path.replace(CONTAINER, "web")) {
      case "GET /info" -> json(200, read("info.json"));
      case "GET /events" ->
          new Response.Streamed(200, Map.of("Content-Type", "application/json"), events::complete);
      case "GET /images/app/json" -> json(200, image());
      case "GET /containers/json" -> json(200, containers());
      case "GET /containers/web/json" -> json(200, container());
      case "GET /networks/over" -> json(200, read("network.json"));
      case "POST /containers/create", "POST /networks/create" ->
          json(201, JSON.createObjectNode().put("Id", CONTAINER));
      case "POST /containers/web/start" -> Response.empty(204);
      case "DELETE /networks/over" ->
          networkInUse ? refusal(403, "network over has active endpoints") : Response.empty(204);
      default -> refusal(404, "page not found");
    };
  }

  private boolean is29() {
    return newest >= 52;
  }

  private JsonNode image() {
    ObjectNode image = (ObjectNode) read("image.json");
    if (is29()) {
      image.remove(List.of("Parent", "Comment", "DockerVersion", "Author", "GraphDriver"));
      image
          .withObject("/Config")
          .remove(List.of("Entrypoint", "Labels", "OnBuild", "User", "Volumes", "WorkingDir"));
    }
    return image;
  }

  private JsonNode containers() {
    JsonNode list = read("containers.json");
    String task = list.at("/0/Labels/io.swarm4j.task").asText();
    // Use the name that the runtime would give the container.
    ((ObjectNode) list.get(0)).putArray("Names").add("/web.1." + task);
    if (is29()) {
      list.get(0).withObject("/Health").put("Status", "none").put("FailingStreak", 0);
    }
    return list;
  }

  private JsonNode container() {
    ObjectNode container = (ObjectNode) read(exited ? "exited.json" : "running.json");
    if (is29()) {
      container.remove("GraphDriver");
      container.withObject("/Storage/RootFS/Snapshot").put("Name", "overlayfs");
      container.withObject("/Config").remove(List.of("OnBuild", "MacAddress"));
      container
          .withObject("/NetworkSettings")
          .retain("SandboxID", "SandboxKey", "Ports", "Networks");
    }
    return container;
  }

  private static JsonNode read(String file) {
    try (InputStream in = RecordedEngine.class.getResourceAsStream("engine-28/" + file)) {
      return JSON.readTree(in);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static JsonNode parse(byte[] body) {
    try {
      return JSON.readTree(body);
    } catch (IOException malformed) {
      throw new UncheckedIOException(malformed);
    }
  }

  private static Response refusal(int status, String message) {
    return json(status, JSON.createObjectNode().put("message", message));
  }

  private static Response json(int status, JsonNode body) {
    return Response.of(status, "application/json", body.toString().getBytes(UTF_8));
  }

  @Override
  public void close() {
    server.close();
  }
}
