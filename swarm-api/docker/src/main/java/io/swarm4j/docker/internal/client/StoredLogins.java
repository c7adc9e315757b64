package io.swarm4j.docker.internal.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.github.dockerjava.api.model.AuthConfig;
import io.swarm4j.model.internal.ImageReference;
import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the registry credentials that the docker CLI has stored on this machine, either in its
 * {@code config.json} or in the credential helper that the file names. Nothing is cached. This
 * class is thread-safe, and its methods block.
 *
 * @param folder the docker CLI's configuration directory
 * @param helpers the prefix of the credential helpers' program names
 * @param variable the value of {@code DOCKER_AUTH_CONFIG}, whose logins take precedence, or an
 *     empty string
 */
public record StoredLogins(Path folder, String helpers, String variable) {
  private static final Logger LOG = LoggerFactory.getLogger(StoredLogins.class);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final long HELPER_SECONDS = 30;

  /** The key under which the credentials for Docker Hub are stored. */
  private static final String HUB = "https://index.docker.io/v1/";

  /** The user name that a credential helper returns when the secret is an identity token. */
  private static final String TOKEN = "<token>";

  /**
   * Creates a reader for a configuration directory that uses the standard {@code
   * docker-credential-*} helpers.
   */
  StoredLogins(Path folder) {
    this(folder, "docker-credential-", System.getenv().getOrDefault("DOCKER_AUTH_CONFIG", ""));
  }

  /**
   * Returns a reader for the directory that {@code DOCKER_CONFIG} names, or else for {@code
   * ~/.docker}. Logs a warning if the configuration there cannot be read.
   */
  public static StoredLogins ofUser() {
    String named = System.getProperty("DOCKER_CONFIG", System.getenv("DOCKER_CONFIG"));
    StoredLogins logins =
        new StoredLogins(
            named == null || named.isEmpty()
                ? defaultFolder(System.getProperty("user.home"), System.getenv("HOME"))
                : Path.of(named));
    logins.problem().ifPresent(LOG::warn);
    return logins;
  }

  /**
   * Returns the folder below {@code user.home} if it has a configuration, and otherwise the one
   * below {@code HOME}, which the docker CLI uses. The two differ in the container jobs of many CI
   * systems.
   */
  static Path defaultFolder(String userHome, @Nullable String homeVariable) {
    Path own = Path.of(userHome, ".docker");
    if (homeVariable == null
        || homeVariable.isEmpty()
        || Files.exists(own.resolve("config.json"))) {
      return own;
    }
    // A program that has dropped its privileges may still have another user's HOME.
    Path other = Path.of(homeVariable, ".docker");
    return Files.isReadable(other.resolve("config.json")) ? other : own;
  }

  /** Returns a warning if the configuration file exists but cannot be read. */
  Optional<String> problem() {
    try {
      config();
      return Optional.empty();
    } catch (IOException unreadable) {
      return Optional.of(
          "The Docker configuration "
              + file()
              + " cannot be read ("
              + reason(unreadable)
              + "), so images are requested without its logins. Correct or delete the file.");
    }
  }

  private Path file() {
    return folder.resolve("config.json");
  }

  /** Reads the configuration. As for the docker CLI, a missing or empty file has no settings. */
  private JsonNode config() throws IOException {
    try {
      return JSON.readTree(Files.readAllBytes(file()));
    } catch (NoSuchFileException absent) {
      return MissingNode.getInstance();
    }
  }

  /** Describes a failure without a parser's message, which could quote the credentials. */
  private static String reason(Exception failure) {
    if (failure instanceof JsonProcessingException) {
      return "it is not valid JSON";
    }
    return failure instanceof IOException ? failure.toString() : "a login is not valid Base64";
  }

  /**
   * Returns the stored credentials for an image's registry, or an empty result if there are none.
   */
  Optional<AuthConfig> find(String image) {
    return inVariable(registry(image)).or(() -> inConfiguration(image));
  }

  private Optional<AuthConfig> inVariable(String registry) {
    try {
      return written(field(JSON.readTree(variable), "auths"), registry);
    } catch (IOException | IllegalArgumentException unreadable) {
      LOG.warn(
          "DOCKER_AUTH_CONFIG is ignored, because {}; correct the variable", reason(unreadable));
      return Optional.empty();
    }
  }

  /** Returns a description without the credentials. */
  @Override
  public String toString() {
    return "StoredLogins[" + folder + "]";
  }

  private Optional<AuthConfig> inConfiguration(String image) {
    try {
      JsonNode config = config();
      String registry = registry(image);
      // An empty entry selects the logins in the file itself, as it does for the docker CLI.
      JsonNode own = field(config, "credHelpers").path(registry);
      String helper = (own.isTextual() ? own : field(config, "credsStore")).asText("");
      Optional<AuthConfig> kept =
          helper.isEmpty() ? Optional.empty() : ask(helpers + helper, registry);
      return kept.isPresent() ? kept : written(field(config, "auths"), registry);
    } catch (IOException | IllegalArgumentException unreadable) {
      LOG.warn(
          "image={} is requested without stored credentials because {} or the output of its"
              + " credential helper could not be read: {}",
          image,
          file(),
          reason(unreadable));
      return Optional.empty();
    }
  }

  /** Returns a field of an object. The case of its name is ignored, as by the docker CLI. */
  private static JsonNode field(JsonNode object, String name) {
    return object.properties().stream()
        .filter(each -> each.getKey().equalsIgnoreCase(name))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  /** Returns the key under which the credentials for an image's registry are stored. */
  public static String registry(String image) {
    return Objects.requireNonNullElse(new ImageReference(image).registry(), HUB);
  }

  /**
   * Finds a registry's credentials in the {@code auths} section of the configuration. Keys are also
   * compared by host, because older versions of the docker CLI used URLs as keys.
   */
  private static Optional<AuthConfig> written(JsonNode logins, String registry) {
    return login(logins.path(registry), registry)
        .or(() ->
            logins.properties().stream()
                .filter(entry -> host(entry.getKey()).equals(host(registry)))
                .flatMap(entry -> login(entry.getValue(), registry).stream())
                .findFirst());
  }

  private static String host(String address) {
    return address.replaceFirst("^https?://", "").replaceFirst("/.*", "");
  }

  private static Optional<AuthConfig> login(JsonNode entry, String registry) {
    AuthConfig login = new AuthConfig().withRegistryAddress(registry);
    String token = field(entry, "identitytoken").asText("");
    if (!token.isEmpty()) {
      return Optional.of(login.withIdentityToken(token));
    }
    String bearer = field(entry, "registrytoken").asText("");
    if (!bearer.isEmpty()) {
      return Optional.of(login.withRegistrytoken(bearer));
    }
    String pair =
        new String(Base64.getMimeDecoder().decode(field(entry, "auth").asText("")), UTF_8)
            .replaceFirst("\u0000+$", "");
    String user = field(entry, "username").asText("");
    if (pair.isEmpty() && !user.isEmpty()) {
      pair = user + ":" + field(entry, "password").asText("");
    }
    int colon = pair.indexOf(':');
    return colon < 0
        ? Optional.empty()
        : Optional.of(
            login.withUsername(pair.substring(0, colon)).withPassword(pair.substring(colon + 1)));
  }

  /**
   * Runs a credential helper to get a registry's credentials, using the protocol of {@code
   * docker-credential-helpers}.
   */
  private static Optional<AuthConfig> ask(String program, String registry) throws IOException {
    ProcessBuilder helper =
        new ProcessBuilder(program, "get").redirectError(ProcessBuilder.Redirect.DISCARD);
    Subprocess.Result result = Subprocess.run(helper, registry, Duration.ofSeconds(HELPER_SECONDS));
    if (result.exitCode() != 0) {
      return Optional.empty(); // The helper has no credentials for this registry.
    }
    JsonNode answer = JSON.readTree(result.output());
    String user = answer.path("Username").asText();
    String secret = answer.path("Secret").asText();
    AuthConfig login = new AuthConfig().withRegistryAddress(registry);
    return Optional.of(
        user.equals(TOKEN)
            ? login.withIdentityToken(secret)
            : login.withUsername(user).withPassword(secret));
  }
}
