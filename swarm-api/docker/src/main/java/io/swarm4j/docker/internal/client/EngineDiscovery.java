package io.swarm4j.docker.internal.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.os.internal.OperatingSystems;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the container engine of a developer's or CI machine. It reads the settings that
 * Testcontainers and the docker CLI read, and then tries the usual sockets.
 *
 * @param properties the system properties
 * @param environment the environment variables
 */
public record EngineDiscovery(Properties properties, Map<String, String> environment) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final EngineAddress WINDOWS_PIPE =
      EngineAddress.of("npipe:////./pipe/docker_engine");

  public static EngineDiscovery ofProcess() {
    return new EngineDiscovery(System.getProperties(), System.getenv());
  }

  /**
   * Returns the address of the engine, without sending it a request.
   *
   * @throws UnavailableException if no setting names an engine and none of the sockets exists, or
   *     if a setting is unusable
   */
  public EngineAddress find() {
    Properties user = testcontainersSettings();
    String host =
        Stream.of(
                properties.getProperty("DOCKER_HOST"),
                environment.get("TESTCONTAINERS_TC_HOST"),
                user.getProperty("tc.host"),
                environment.get("DOCKER_HOST"),
                user.getProperty("docker.host"))
            .filter(value -> value != null && !value.isBlank())
            .findFirst()
            .orElse(null);
    if (host == null) {
      return contextOr(this::firstSocket);
    }
    String verify = setting("DOCKER_TLS_VERIFY", user.getProperty("docker.tls.verify", ""));
    String folder = setting("DOCKER_CERT_PATH", user.getProperty("docker.cert.path", ""));
    Path certificates = folder.isEmpty() ? cliFolder() : Path.of(folder);
    boolean wantsTls =
        !verify.matches("|0|false")
            || !setting("DOCKER_TLS", "").matches("|0|false")
            || isHttps(host);
    return address(host, wantsTls ? certificates : null);
  }

  /**
   * Returns the address that the docker CLI would use. Unlike {@link #find}, this tries no further
   * sockets, because another engine would not have an application's volumes.
   *
   * @throws UnavailableException if a setting is unusable
   */
  public EngineAddress findAsCli() {
    String host = setting("DOCKER_HOST", "");
    if (host.isBlank()) {
      return contextOr(() -> OperatingSystems.isWindows() ? WINDOWS_PIPE : EngineAddress.LOCAL);
    }
    String folder = setting("DOCKER_CERT_PATH", "");
    boolean wantsTls =
        !setting("DOCKER_TLS_VERIFY", "").isEmpty()
            || !setting("DOCKER_TLS", "").isEmpty()
            || isHttps(host);
    return address(host, !wantsTls ? null : folder.isEmpty() ? cliFolder() : Path.of(folder));
  }

  /**
   * Returns the current context below {@code user.home}, or else the usual socket. If neither leads
   * to an engine, the current context below {@code HOME} is used, as by the docker CLI.
   */
  EngineAddress contextOr(Supplier<EngineAddress> usualSocket) {
    EngineAddress socket;
    try {
      Optional<EngineAddress> context = currentContext(cliFolder());
      if (context.isPresent()) {
        return context.get();
      }
      socket = usualSocket.get();
    } catch (UnavailableException none) {
      return folderOfHomeVariable().flatMap(this::currentContext).orElseThrow(() -> none);
    }
    return folderOfHomeVariable()
        .filter(_ -> Transports.isLocal(socket) && !listens(socket))
        .flatMap(this::currentContext)
        .orElse(socket);
  }

  /** Returns the CLI's folder below {@code HOME}, if it is another than {@link #cliFolder}. */
  private Optional<Path> folderOfHomeVariable() {
    return Optional.ofNullable(environment.get("HOME"))
        .filter(home -> !home.isEmpty() && setting("DOCKER_CONFIG", "").isEmpty())
        .map(home -> Path.of(home, ".docker"))
        .filter(folder -> !folder.equals(cliFolder()));
  }

  /**
   * Connects to the engine that {@link #find} returns.
   *
   * @param limit the timeout for a response
   * @throws UnavailableException if no engine answers. The message names the settings to check
   */
  public EngineConnection connect(Duration limit) {
    EngineAddress address = find();
    try {
      return EngineConnection.open(address, limit);
    } catch (UnavailableException unusable) {
      throw new UnavailableException(
          unusable.getMessage()
              + " (the engine is chosen by DOCKER_HOST, ~/.testcontainers.properties or the Docker context)",
          unusable);
    }
  }

  private static boolean isHttps(String host) {
    return host.strip().startsWith("https:");
  }

  /**
   * Returns the prefix with which Testcontainers takes the images of Docker Hub from a mirror, or
   * an empty string.
   */
  public String mirrorPrefix() {
    Properties ofProject = new Properties();
    ClassLoader loader =
        Objects.requireNonNullElse(
            Thread.currentThread().getContextClassLoader(), EngineDiscovery.class.getClassLoader());
    try (InputStream in = loader.getResourceAsStream("testcontainers.properties")) {
      if (in != null) {
        ofProject.load(in);
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    String key = "hub.image.name.prefix";
    String variable = environment.getOrDefault("TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX", "");
    return variable.isBlank()
        ? testcontainersSettings().getProperty(key, ofProject.getProperty(key, "")).strip()
        : variable;
  }

  private String setting(String name, String otherwise) {
    return properties.getProperty(name, environment.getOrDefault(name, otherwise));
  }

  private static EngineAddress address(String host, @Nullable Path certificates) {
    try {
      URI uri = EngineUris.parse(host, certificates == null ? 2375 : 2376);
      return new EngineAddress(uri, "tcp".equals(uri.getScheme()) ? certificates : null);
    } catch (IllegalArgumentException | InvalidSpecException unusable) {
      throw new UnavailableException(
          "the address "
              + host
              + " of the container engine is not supported; set DOCKER_HOST to"
              + " unix:///path/of/socket, tcp://host:port or npipe:////./pipe/name"
              + (host.startsWith("ssh:")
                  ? ", after you have forwarded the socket with ssh -L"
                  : ""),
          unusable);
    }
  }

  private Path home() {
    return Path.of(properties.getProperty("user.home", ""));
  }

  private Path cliFolder() {
    String named = setting("DOCKER_CONFIG", "");
    return named.isEmpty() ? home().resolve(".docker") : Path.of(named);
  }

  private Properties testcontainersSettings() {
    Properties settings = new Properties();
    Path file = home().resolve(".testcontainers.properties");
    try (InputStream in = Files.newInputStream(file)) {
      settings.load(in);
    } catch (IOException absent) {
      // The file is optional.
    }
    return settings;
  }

  /** Returns the engine that {@code docker context use} has selected, as Colima does. */
  private Optional<EngineAddress> currentContext(Path folder) {
    String name = contextName(folder);
    if (name.isEmpty() || name.equals("default")) {
      return Optional.empty();
    }
    Path contexts = folder.resolve("contexts");
    try {
      String id =
          HexFormat.of()
              .formatHex(MessageDigest.getInstance("SHA-256").digest(name.getBytes(UTF_8)));
      JsonNode endpoint =
          JSON.readTree(contexts.resolve("meta/" + id + "/meta.json").toFile())
              .at("/Endpoints/docker");
      String host = endpoint.path("Host").asText();
      Path certificates = contexts.resolve("tls/" + id + "/docker");
      boolean wantsTls =
          !Files.notExists(certificates)
              || endpoint.path("SkipTLSVerify").asBoolean()
              || isHttps(host);
      return Optional.of(address(host, wantsTls ? certificates : null));
    } catch (IOException | NoSuchAlgorithmException unreadable) {
      throw new UnavailableException(
          "the Docker context '"
              + name
              + "' does not exist in "
              + contexts
              + ", or cannot be read; correct DOCKER_CONTEXT, or select a context with docker context use",
          unreadable);
    }
  }

  private String contextName(Path folder) {
    String name = setting("DOCKER_CONTEXT", "");
    try {
      return name.isEmpty()
          ? JSON.readTree(folder.resolve("config.json").toFile()).path("currentContext").asText("")
          : name;
    } catch (IOException noConfiguration) {
      return "";
    }
  }

  private EngineAddress firstSocket() {
    if (OperatingSystems.isWindows()) {
      return WINDOWS_PIPE;
    }
    List<Path> sockets = new ArrayList<>(List.of(Path.of("/var/run/docker.sock")));
    String runtime = environment.get("XDG_RUNTIME_DIR");
    if (runtime != null) {
      sockets.add(Path.of(runtime, "docker.sock"));
      sockets.add(Path.of(runtime, "podman/podman.sock"));
    }
    sockets.add(home().resolve(".docker/run/docker.sock"));
    sockets.add(home().resolve(".docker/desktop/docker.sock"));
    return firstListening(sockets);
  }

  /**
   * Returns the first socket that accepts a connection. If all sockets are stale, the first of them
   * is returned, so that the error names it.
   */
  static EngineAddress firstListening(List<Path> sockets) {
    List<EngineAddress> existing =
        sockets.stream()
            .filter(Files::exists)
            .map(socket -> EngineAddress.of("unix://" + socket.toUri().getRawPath()))
            .toList();
    return existing.stream()
        .filter(EngineDiscovery::listens)
        .findFirst()
        .or(() -> existing.stream().findFirst())
        .orElseThrow(() ->
            new UnavailableException(
                "no container engine was found at "
                    + sockets
                    + "; start Docker or Podman, or set DOCKER_HOST"));
  }

  private static boolean listens(EngineAddress socket) {
    try (Closeables sockets = new Closeables()) {
      RawConnection.open(socket, null, sockets::own);
      return true;
    } catch (IOException stale) {
      return false;
    }
  }
}
