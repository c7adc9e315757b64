package io.swarm4j.docker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.model.AuthConfig;
import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the registry credentials that the docker CLI has stored on this machine, either in its
 * {@code config.json} or in the credential helper that the file names. Nothing is cached. This
 * class is thread-safe, and its methods block.
 *
 * @param folder the docker CLI's configuration directory
 * @param helpers the prefix of the credential helpers' program names
 */
record StoredLogins(Path folder, String helpers) {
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
    this(folder, "docker-credential-");
  }

  /**
   * Returns the stored credentials for an image's registry, or an empty result if there are none.
   */
  Optional<AuthConfig> find(String image) {
    Path file = folder.resolve("config.json");
    if (!Files.isReadable(file)) {
      return Optional.empty();
    }
    try {
      JsonNode config = JSON.readTree(Files.readAllBytes(file));
      String registry = registry(image);
      String helper = config.path("credHelpers").path(registry).asText();
      if (helper.isEmpty()) {
        helper = config.path("credsStore").asText();
      }
      Optional<AuthConfig> kept =
          helper.isEmpty() ? Optional.empty() : ask(helpers + helper, registry);
      return kept.isPresent() ? kept : written(config.path("auths"), registry);
      // The exception is not logged, because its message could quote the credentials.
    } catch (JsonProcessingException malformed) {
      LOG.warn(
          "image={} is requested without stored credentials because {} or the output of a"
              + " credential helper is not valid JSON",
          image,
          file);
      return Optional.empty();
    } catch (IOException unreadable) {
      LOG.warn(
          "image={} is requested without stored credentials because {} or its credential helper"
              + " could not be read: {}",
          image,
          file,
          unreadable.getMessage());
      return Optional.empty();
    }
  }

  /** Returns the key under which the credentials for an image's registry are stored. */
  static String registry(String image) {
    int slash = image.indexOf('/');
    String first = slash < 0 ? "" : image.substring(0, slash);
    boolean host = first.contains(".") || first.contains(":") || first.equals("localhost");
    return host && !first.equals("docker.io") && !first.equals("index.docker.io") ? first : HUB;
  }

  /**
   * Finds a registry's credentials in the {@code auths} section of the configuration. Keys are also
   * compared by host, because older versions of the docker CLI used URLs as keys.
   */
  private static Optional<AuthConfig> written(JsonNode logins, String registry) {
    for (Map.Entry<String, JsonNode> entry : logins.properties()) {
      if (entry.getKey().equals(registry) || host(entry.getKey()).equals(host(registry))) {
        return login(entry.getValue(), registry);
      }
    }
    return Optional.empty();
  }

  private static String host(String address) {
    return address.replaceFirst("^https?://", "").replaceFirst("/.*", "");
  }

  private static Optional<AuthConfig> login(JsonNode entry, String registry) {
    AuthConfig login = new AuthConfig().withRegistryAddress(registry);
    String token = entry.path("identitytoken").asText();
    if (!token.isEmpty()) {
      return Optional.of(login.withIdentityToken(token));
    }
    String pair =
        new String(Base64.getMimeDecoder().decode(entry.path("auth").asText()), UTF_8)
            .replaceFirst("\u0000+$", "");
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
