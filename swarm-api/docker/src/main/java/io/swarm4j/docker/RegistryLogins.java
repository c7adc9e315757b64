package io.swarm4j.docker;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.model.AuthConfig;
import io.swarm4j.model.Payload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logins in the engine's terms: the one that came with a service, then those that a user of this
 * library gives, else what the docker command line has stored on this machine. Thread-safe.
 */
record RegistryLogins(RegistryCredentials credentials, StoredLogins stored) {
  private static final Logger LOG = LoggerFactory.getLogger(RegistryLogins.class);
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  /**
   * The logins to try for an image, one after the other; none if no source has one.
   *
   * @param given the login of the service; null if it has none
   * @param ofNode whether those of the node may follow, which belong to the default scope
   */
  List<AuthConfig> of(String image, @Nullable Payload given, boolean ofNode) {
    List<AuthConfig> logins = new ArrayList<>();
    if (given != null) {
      parse(given, image).ifPresent(logins::add);
    }
    if (ofNode) {
      own(image).ifPresent(logins::add);
    }
    return logins;
  }

  private Optional<AuthConfig> own(String image) {
    return credentials
        .login(image)
        .map(login -> blank(image).withUsername(login.username()).withPassword(login.password()))
        .or(() -> stored.find(image));
  }

  /**
   * A login for the registry of an image. The library would name Docker Hub, and an engine that
   * keeps its images in containerd, as version 29 does, shows a login to the named registry only.
   */
  private static AuthConfig blank(String image) {
    return new AuthConfig().withRegistryAddress(StoredLogins.registry(image));
  }

  /** What stands in it is never told, not even where it goes wrong. */
  private static Optional<AuthConfig> parse(Payload login, String image) {
    try {
      if (JSON.readTree(login.bytes()) instanceof ObjectNode fields) {
        return Optional.of(JSON.readerForUpdating(blank(image)).readValue(fields));
      }
    } catch (IOException malformed) {
      // told below
    }
    LOG.warn("the login that came with a service is no JSON object, and is not used");
    return Optional.empty();
  }

  /** This machine's own as the header {@code X-Registry-Auth}; null if there is none. */
  @Nullable String header(String image) {
    return own(image).map(RegistryLogins::encoded).orElse(null);
  }

  private static String encoded(AuthConfig login) {
    try {
      return Base64.getUrlEncoder().encodeToString(JSON.writeValueAsBytes(login));
    } catch (IOException impossible) {
      throw new IllegalStateException("a login cannot be written", impossible);
    }
  }
}
