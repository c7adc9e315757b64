package io.swarm4j.docker.internal.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.command.PullImageCmd;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.Event;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientConfig;
import com.github.dockerjava.core.DockerClientConfigDelegate;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.core.RemoteApiVersion;
import com.github.dockerjava.core.command.CreateContainerCmdImpl;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Loop;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Timer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client for one container engine, which uses an API version that both sides support. This
 * class is thread-safe, and all calls to the engine block.
 */
public final class EngineConnection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EngineConnection.class);

  /**
   * A dummy image name that is passed to the constructors of docker-java commands. The real name is
   * set afterwards. The constructors parse the name to look up credentials, and would reject some
   * valid names, such as {@code my--app}.
   */
  private static final String UNPARSED = "unused.invalid/unused";

  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * The mapper for docker-java's commands and responses. All connections share it, because the
   * library would give each one a new mapper, which introspects all types again.
   */
  private static final ObjectMapper COMMANDS = DockerClientConfig.getDefaultObjectMapper();

  public static final Duration DEFAULT_ANSWER_LIMIT = Duration.ofSeconds(60);

  private static final Duration WARNING_DELAY = Duration.ofSeconds(10);

  private final EngineAddress address;
  private final Duration limit;
  private final Loop timers;
  private final EngineHttp transport;
  private final VersionNegotiation versions;
  private final DockerHttpClient http;
  private final DockerClient calls;
  private @Nullable EngineDescription description;

  private EngineConnection(EngineAddress address, Duration limit, Loop timers) {
    this.address = address;
    this.limit = limit;
    this.timers = timers;
    this.transport = new EngineHttp(address, limit, timers);
    this.versions = new VersionNegotiation(address, transport);
    this.http = versions.versioned(transport);
    this.calls = DockerClientImpl.getInstance(config(address), http);
  }

  /**
   * Connects to an engine and checks that it answers.
   *
   * @param limit the timeout for a response, or zero for none
   * @throws UnavailableException if no engine answers at the address, or the engine is too old
   */
  public static EngineConnection open(EngineAddress address, Duration limit) {
    return open(address, limit, new RealTime().newLoop("swarm-engine-deadlines"));
  }

  /** Connects to an engine, and takes over the loop that enforces the deadlines. */
  static EngineConnection open(EngineAddress address, Duration limit, Loop timers) {
    try {
      EngineConnection engine = new EngineConnection(address, limit, timers);
      engine.requireAnswer();
      return engine;
    } catch (RuntimeException | LinkageError failure) {
      timers.close();
      throw failure;
    }
  }

  private void requireAnswer() {
    Timer warning =
        timers.schedule(
            WARNING_DELAY, () -> LOG.warn("{}", ConnectErrors.silence(address, WARNING_DELAY)));
    try {
      versions.ping();
    } catch (UnavailableException explained) {
      throw explained;
    } catch (RuntimeException failure) {
      throw new UnavailableException(ConnectErrors.explain(address, limit, failure), failure);
    } finally {
      warning.cancel();
    }
  }

  /**
   * Configures docker-java from the address alone. The library's default configuration is not used,
   * because it rejects some configuration files that the docker CLI accepts.
   */
  private static DockerClientConfig config(EngineAddress address) {
    return new DockerClientConfigDelegate(
        new DefaultDockerClientConfig.Builder()
            .withDockerHost(address.uri().toString())
            .withApiVersion(RemoteApiVersion.unknown())
            .build()) {
      @Override
      public ObjectMapper getObjectMapper() {
        return COMMANDS;
      }
    };
  }

  /**
   * Makes Jackson introspect the types that the start of a container needs. This method blocks, and
   * only saves time if it runs beside other work.
   */
  public static void prepareCommands() {
    for (Class<?> response :
        List.of(InspectImageResponse.class, InspectContainerResponse.class, Event.class)) {
      var _ = COMMANDS.readerFor(response);
    }
    for (Class<?> request : List.of(CreateContainerCmdImpl.class, HostConfig.class)) {
      var _ = COMMANDS.writerFor(request);
    }
  }

  /** Returns what the engine reports about itself. The first call asks the engine, and blocks. */
  public synchronized EngineDescription description() {
    if (description == null) {
      description = new EngineDescription(this);
    }
    return description;
  }

  /**
   * Checks that the engine answers.
   *
   * @throws RuntimeException if the engine does not answer
   */
  public void ping() {
    versions.ping();
  }

  /** Opens the connection for a request whose target includes the API version. */
  EngineExchange connect(String method, String target) throws IOException {
    return transport.connect(method, target);
  }

  /** Returns whether the engine is Podman, reached through its Docker-compatible socket. */
  public boolean isPodman() {
    return versions.isPodman();
  }

  /** Returns the timeout for a response from the engine. */
  public Duration answerLimit() {
    return limit;
  }

  /** Returns the time after which a pull ends if the engine has not begun its response. */
  public Duration pullLimit() {
    return limit.multipliedBy(RequestKind.SLOW_STREAM.factor);
  }

  public EngineAddress address() {
    return address;
  }

  /**
   * Returns whether the engine supports at least the given API version. That version may be newer
   * than the version that requests use.
   */
  public boolean supportsApi(int major, int minor) {
    return versions.supportsApi(major, minor);
  }

  /** Returns the API version that is used in request paths, such as {@code v1.41}. */
  public String version() {
    return versions.version();
  }

  /**
   * Sends a GET request, for endpoints or fields that docker-java does not support.
   *
   * @throws RuntimeException if the engine does not answer
   */
  public Answer get(String path, Map<String, String> headers) {
    return ask(Request.builder().method(Request.Method.GET).putAllHeaders(headers), path);
  }

  /**
   * Lists the containers, networks or volumes that match a filter.
   *
   * @param path the path of the list, up to and including the {@code ?} or {@code &} of its query
   * @throws DockerException if the engine refuses the request, or does not answer with a list
   */
  public List<JsonNode> list(String path, String filter, String value) {
    ObjectNode filters = JSON.createObjectNode();
    filters.putArray(filter).add(value);
    Answer answer = get(path + "filters=" + URLEncoder.encode(filters.toString(), UTF_8), Map.of());
    if (answer.status() != 200) {
      throw new DockerException(answer.json().toString(), answer.status());
    } else if (!answer.json().isArray() && !answer.json().has("Volumes")) {
      throw new DockerException("the answer to GET " + path + " is not a list", answer.status());
    }
    List<JsonNode> entries = new ArrayList<>();
    (answer.json().isArray() ? answer.json() : answer.json().path("Volumes")).forEach(entries::add);
    return entries;
  }

  /**
   * Sends a GET request whose response is a finite sequence of JSON values. The result is empty if
   * the engine refuses the request.
   */
  public List<JsonNode> getSequence(String path) {
    try (Response response =
        http.execute(Request.builder().method(Request.Method.GET).path(path).build())) {
      return response.getStatusCode() == 200
          ? JSON.readerFor(JsonNode.class).<JsonNode>readValues(response.getBody()).readAll()
          : List.of();
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  /**
   * Sends a POST request with a JSON body, for endpoints or fields that docker-java does not
   * support.
   */
  public Answer post(String path, JsonNode body) {
    return ask(
        Request.builder()
            .method(Request.Method.POST)
            .putHeader("Content-Type", "application/json")
            .bodyBytes(body.toString().getBytes(UTF_8)),
        path);
  }

  /**
   * Unpacks a tar archive into a folder of a container. The files keep the owners that the archive
   * names, which Podman does not do for docker-java's request.
   */
  public void putArchive(String container, String folder, byte[] archive) {
    Answer answer =
        ask(
            Request.builder()
                .method(Request.Method.PUT)
                .putHeader("Content-Type", "application/x-tar")
                .bodyBytes(archive),
            archivePath(container, folder) + "&copyUIDGID=false");
    if (answer.status() != 200) {
      throw new DockerException(answer.json().toString(), answer.status());
    }
  }

  /** Creates an image without files. A failure may show only when the image is used. */
  public void importEmptyImage(String repository, String tag) {
    Request request =
        Request.builder()
            .method(Request.Method.POST)
            .path("/images/create?fromSrc=-&repo=" + repository + "&tag=" + tag)
            .putHeader("Content-Type", "application/x-tar")
            .bodyBytes(new byte[1024]) // An empty tar archive consists of two blocks of zeros.
            .build();
    try (Response response = http.execute(request)) {
      String answer = new String(response.getBody().readAllBytes(), UTF_8);
      if (response.getStatusCode() != 200 || answer.contains("\"errorDetail\"")) {
        throw new DockerException(answer, response.getStatusCode());
      }
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  /** Returns whether a path of a container is a folder, or an empty result if it does not exist. */
  public Optional<Boolean> isFolder(String container, String path) throws IOException {
    // docker-java cannot send HEAD. Closing the response cancels the transfer of the content.
    try (Response response =
        http.execute(
            Request.builder()
                .method(Request.Method.GET)
                .path(archivePath(container, path))
                .build())) {
      String stat = response.getHeader("X-Docker-Container-Path-Stat");
      // The highest of the 32 bits of the mode marks a folder.
      return stat == null || response.getStatusCode() != 200
          ? Optional.empty()
          : Optional.of(
              JSON.readTree(
                          Base64.getMimeDecoder().decode(stat.replace('-', '+').replace('_', '/')))
                      .path("mode")
                      .asInt()
                  < 0);
    }
  }

  static String archivePath(String container, String path) {
    return "/containers/" + container + "/archive?path=" + URLEncoder.encode(path, UTF_8);
  }

  /**
   * Returns all events that the engine still remembers up to a time of its own clock, oldest first.
   * Docker remembers 256 events. This method blocks until that time.
   */
  public List<JsonNode> eventsUntil(Instant until) {
    return getSequence("/events?since=1&until=" + timestamp(until));
  }

  /**
   * Returns the events with an action and one further filter that the engine still remembers from a
   * period of its own clock. This method blocks until that period is over.
   */
  public List<JsonNode> events(
      String filter, String value, String action, Instant since, Instant until) {
    ObjectNode filters = JSON.createObjectNode();
    filters.putArray(filter).add(value);
    filters.putArray("event").add(action);
    return getSequence(
        "/events?since="
            + timestamp(since)
            + "&until="
            + timestamp(until)
            + "&filters="
            + URLEncoder.encode(filters.toString(), UTF_8));
  }

  private static String timestamp(Instant time) {
    return String.format(Locale.ROOT, "%d.%09d", time.getEpochSecond(), time.getNano());
  }

  private Answer ask(Request.Builder request, String path) {
    try (Response response = http.execute(request.path(path).build())) {
      return new Answer(response.getStatusCode(), JSON.readTree(response.getBody()));
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  /** The HTTP status and JSON body of a response from the engine. */
  public record Answer(int status, JsonNode json) {}

  /** Returns docker-java's typed commands. {@link RequestKind} decides their deadlines. */
  public DockerClient calls() {
    return calls;
  }

  /**
   * Returns a command that pulls from the repository. The caller must add the tag and any
   * credentials.
   */
  public PullImageCmd pull(String repository) {
    return calls.pullImageCmd(UNPARSED).withRepository(repository);
  }

  /**
   * Returns a command that creates a container from the image. The caller must add all other
   * settings.
   */
  public CreateContainerCmd create(String image) {
    return calls.createContainerCmd(UNPARSED).withImage(image);
  }

  /**
   * Creates a container that is connected to the given networks. The request is built here because
   * docker-java cannot create a container on several networks.
   *
   * @param networks the container's endpoints by network name. Engines before API version 1.44
   *     accept only one
   * @return the id of the new container
   * @throws DockerException if the engine rejects the request
   */
  public String create(CreateContainerCmd command, Map<String, ContainerNetwork> networks) {
    ObjectNode body = COMMANDS.valueToTree(command);
    body.putObject("NetworkingConfig").set("EndpointsConfig", COMMANDS.valueToTree(networks));
    String platform = command.getPlatform();
    Request request =
        Request.builder()
            .method(Request.Method.POST)
            .path(
                "/containers/create?name="
                    + URLEncoder.encode(command.getName(), UTF_8)
                    + (platform == null ? "" : "&platform=" + URLEncoder.encode(platform, UTF_8)))
            .putHeader("Content-Type", "application/json")
            .bodyBytes(body.toString().getBytes(UTF_8))
            .build();
    try (Response response = http.execute(request)) {
      String answer = new String(response.getBody().readAllBytes(), UTF_8);
      return switch (response.getStatusCode()) {
        case 200, 201 -> JSON.readValue(answer, ObjectNode.class).required("Id").asText();
        case 409 -> throw new ConflictException(answer);
        default -> throw new DockerException(answer, response.getStatusCode());
      };
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  @Override
  public void close() {
    transport.close();
    timers.close();
  }

  /** Closes a stream, and ignores the error if the stream has already ended. */
  static void endStream(java.io.Closeable stream) {
    try {
      stream.close();
    } catch (IOException ended) {
      LOG.trace("a stream from the container engine was already closed", ended);
    }
  }
}
