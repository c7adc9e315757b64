package io.swarm4j.docker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.PullImageCmd;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.core.RemoteApiVersion;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connections to one Docker Engine, which speak the newest API version that both sides know: the
 * library does not negotiate it. Thread-safe; what it gives blocks.
 */
final class EngineConnection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EngineConnection.class);

  /** The first that has all options of mounts: an engine refuses them in older requests. */
  private static final RemoteApiVersion NEWEST = RemoteApiVersion.create(1, 46);

  private static final RemoteApiVersion OLDEST = RemoteApiVersion.create(1, 40);

  /**
   * What commands are begun with: the library looks for a login for the image that it is given
   * then, and refuses names that registries take, such as {@code my--app}.
   */
  private static final String UNPARSED = "unused.invalid/unused";

  private static final ObjectMapper JSON = new ObjectMapper();

  /** Kept, because the library makes a new one for each call, which studies all types anew. */
  private static final ObjectMapper COMMANDS = DockerClientConfig.getDefaultObjectMapper();

  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(10);

  private final EngineAddress address;
  private final DefaultDockerClientConfig config;
  private final RemoteApiVersion newest;
  private final DockerHttpClient http;
  private final DockerClient calls;
  private final DockerClient streams;
  private final DockerClient pulls;
  private final Duration limit;

  private EngineConnection(
      EngineAddress address,
      DefaultDockerClientConfig config,
      RemoteApiVersion newest,
      DockerHttpClient http,
      DockerClient calls,
      DockerClient streams,
      Duration limit) {
    this.address = address;
    this.config = config;
    this.newest = newest;
    this.http = http;
    this.calls = calls;
    this.streams = streams;
    this.limit = limit;
    // The library cannot close a request before its answer begins: this ends one that is given up.
    this.pulls = DockerClientImpl.getInstance(config, http(config, limit.multipliedBy(10)));
  }

  /**
   * Connects.
   *
   * @param limit how long an answer may take
   * @throws UnavailableException if no engine answers there, or only one that is too old
   */
  static EngineConnection open(EngineAddress address, Duration limit) {
    DockerClientConfig plain = config(address, RemoteApiVersion.unknown());
    DockerHttpClient http = http(plain, limit);
    try {
      RemoteApiVersion newest = newest(http, address);
      RemoteApiVersion version = newest.isGreater(NEWEST) ? NEWEST : newest;
      DefaultDockerClientConfig config = config(address, version);
      return new EngineConnection(
          address,
          config,
          newest,
          http,
          DockerClientImpl.getInstance(config, http),
          DockerClientImpl.getInstance(config, http(config, null)),
          limit);
    } catch (RuntimeException failure) {
      closeQuietly(http);
      throw failure;
    }
  }

  /** The newest version that the engine speaks. */
  private static RemoteApiVersion newest(DockerHttpClient http, EngineAddress address) {
    String spoken;
    try {
      spoken = ping(http);
    } catch (RuntimeException failure) {
      throw new UnavailableException(
          "no Docker Engine answers at "
              + address
              + " ("
              + EngineFailures.text(failure)
              + "): start it, or name the right address",
          failure);
    }
    RemoteApiVersion theirs = RemoteApiVersion.parseConfigWithDefault(spoken);
    if (theirs == RemoteApiVersion.unknown() || !theirs.isGreaterOrEqual(OLDEST)) {
      throw new UnavailableException(
          "the engine at "
              + address
              + " speaks version '"
              + spoken
              + "' of the Engine API; "
              + OLDEST.getVersion()
              + " (Docker 19.03) or newer is needed");
    }
    return theirs;
  }

  private static DefaultDockerClientConfig config(EngineAddress address, RemoteApiVersion version) {
    DefaultDockerClientConfig.Builder builder =
        DefaultDockerClientConfig.createDefaultConfigBuilder()
            .withDockerHost(address.uri().toString())
            .withApiVersion(version)
            .withDockerTlsVerify(address.certificates() != null);
    if (address.certificates() != null) {
      builder.withDockerCertPath(address.certificates().toString());
    }
    return builder.build();
  }

  private static DockerHttpClient http(DockerClientConfig config, @Nullable Duration limit) {
    ZerodepDockerHttpClient.Builder builder =
        new ZerodepDockerHttpClient.Builder()
            .dockerHost(config.getDockerHost())
            .sslConfig(config.getSSLConfig())
            .connectionTimeout(CONNECT_LIMIT);
    return (limit == null ? builder : builder.responseTimeout(limit)).build();
  }

  /** Asks for a sign of life; the API version that the engine speaks. */
  private static String ping(DockerHttpClient http) {
    Request request = Request.builder().method(Request.Method.GET).path("/_ping").build();
    try (Response response = http.execute(request)) {
      if (response.getStatusCode() != 200) {
        throw new IllegalStateException("it answers with status " + response.getStatusCode());
      }
      String spoken = response.getHeader("Api-Version");
      return spoken == null ? "" : spoken;
    }
  }

  /**
   * Asks for a sign of life.
   *
   * @throws RuntimeException if there is none
   */
  void ping() {
    ping(http);
  }

  /** How long an answer may take. */
  Duration answerLimit() {
    return limit;
  }

  EngineAddress address() {
    return address;
  }

  /** Whether the engine knows a version of its API, be it newer than the one that is spoken. */
  boolean speaks(int major, int minor) {
    return newest.isGreaterOrEqual(RemoteApiVersion.create(major, minor));
  }

  /** The version in paths, such as {@code v1.41}. */
  String version() {
    return config.getApiVersion().asWebPathPart();
  }

  /** The logins that the docker command line has stored on this machine. */
  StoredLogins storedLogins() {
    return new StoredLogins(Path.of(config.getDockerConfigPath()));
  }

  /**
   * Asks what the library has no words for.
   *
   * @throws RuntimeException if there is no answer
   */
  Answer get(String path, Map<String, String> headers) {
    return ask(Request.builder().method(Request.Method.GET).putAllHeaders(headers), path);
  }

  /** The same for what it shall do. */
  Answer post(String path, JsonNode body) {
    return ask(
        Request.builder()
            .method(Request.Method.POST)
            .putHeader("Content-Type", "application/json")
            .bodyBytes(body.toString().getBytes(UTF_8)),
        path);
  }

  private Answer ask(Request.Builder request, String path) {
    try (Response response = http.execute(request.path("/" + version() + path).build())) {
      return new Answer(response.getStatusCode(), JSON.readTree(response.getBody()));
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  /** An answer of the engine. */
  record Answer(int status, JsonNode json) {}

  /** For calls that end soon; their time is limited. */
  DockerClient calls() {
    return calls;
  }

  /** For calls that stay open as long as there is something to tell. */
  DockerClient streams() {
    return streams;
  }

  /** A pull, to which tag and login are to be added. */
  PullImageCmd pull(String repository) {
    return pulls.pullImageCmd(UNPARSED).withRepository(repository);
  }

  /** The creation of a container, to which all else is to be added. */
  CreateContainerCmd create(String image) {
    return calls.createContainerCmd(UNPARSED).withImage(image);
  }

  /**
   * Creates a container on several networks, which the library cannot.
   *
   * @param networks the container's place on each, by name; only one before version 1.44
   * @return its id
   * @throws DockerException if the engine refuses
   */
  String create(CreateContainerCmd command, Map<String, ContainerNetwork> networks) {
    ObjectNode body = COMMANDS.valueToTree(command);
    body.putObject("NetworkingConfig").set("EndpointsConfig", COMMANDS.valueToTree(networks));
    Request request =
        Request.builder()
            .method(Request.Method.POST)
            .path(
                "/"
                    + version()
                    + "/containers/create?name="
                    + URLEncoder.encode(command.getName(), UTF_8))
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
    closeQuietly(calls);
    closeQuietly(streams);
    closeQuietly(pulls);
  }

  private static void closeQuietly(AutoCloseable resource) {
    try {
      resource.close();
    } catch (Exception failure) {
      LOG.debug("a connection to the engine did not close in good order", failure);
    }
  }

  /** Closes a stream that may have ended already. */
  static void endStream(java.io.Closeable stream) {
    try {
      stream.close();
    } catch (IOException ended) {
      LOG.trace("a stream had ended before", ended);
    }
  }
}
