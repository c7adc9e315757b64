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
 * Connections to one Docker Engine, which speak an API version that both sides know. Thread-safe;
 * what it gives blocks.
 */
final class EngineConnection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EngineConnection.class);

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
  private final VersionNegotiation versions;
  private final DockerHttpClient http;
  private final DockerClient calls;
  private final DockerClient streams;
  private final DockerClient pulls;
  private final Duration limit;

  private EngineConnection(
      EngineAddress address,
      DefaultDockerClientConfig config,
      VersionNegotiation versions,
      DockerHttpClient plain,
      Duration limit) {
    this.address = address;
    this.config = config;
    this.versions = versions;
    this.http = versions.versioned(plain);
    this.calls = DockerClientImpl.getInstance(config, http);
    this.streams = DockerClientImpl.getInstance(config, versions.versioned(http(config, null)));
    this.limit = limit;
    // The library cannot close a request before its answer begins: this ends one that is given up.
    this.pulls =
        DockerClientImpl.getInstance(
            config, versions.versioned(http(config, limit.multipliedBy(10))));
  }

  /**
   * Connects.
   *
   * @param limit how long an answer may take
   * @throws UnavailableException if no engine answers there, or only one that is too old
   */
  static EngineConnection open(EngineAddress address, Duration limit) {
    DefaultDockerClientConfig config = config(address);
    DockerHttpClient http = http(config, limit);
    try {
      VersionNegotiation versions = new VersionNegotiation(address, http);
      requireAnswer(versions, address);
      return new EngineConnection(address, config, versions, http, limit);
    } catch (RuntimeException failure) {
      closeQuietly(http);
      throw failure;
    }
  }

  private static void requireAnswer(VersionNegotiation versions, EngineAddress address) {
    try {
      versions.ping();
    } catch (UnavailableException tooOld) {
      throw tooOld;
    } catch (RuntimeException failure) {
      throw new UnavailableException(
          "no Docker Engine answers at "
              + address
              + " ("
              + EngineFailures.text(failure)
              + "): start it, or name the right address",
          failure);
    }
  }

  private static DefaultDockerClientConfig config(EngineAddress address) {
    DefaultDockerClientConfig.Builder builder =
        DefaultDockerClientConfig.createDefaultConfigBuilder()
            .withDockerHost(address.uri().toString())
            .withApiVersion(RemoteApiVersion.unknown())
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

  /**
   * Asks for a sign of life.
   *
   * @throws RuntimeException if there is none
   */
  void ping() {
    versions.ping();
  }

  /** Whether it is Podman behind its Docker-compatible socket. */
  boolean isPodman() {
    return versions.isPodman();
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
    return versions.speaks(major, minor);
  }

  /** The version in paths, such as {@code v1.41}. */
  String version() {
    return versions.version();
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
    try (Response response = http.execute(request.path(path).build())) {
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
            .path("/containers/create?name=" + URLEncoder.encode(command.getName(), UTF_8))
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
      LOG.debug("a connection to the engine did not close gracefully", failure);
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
