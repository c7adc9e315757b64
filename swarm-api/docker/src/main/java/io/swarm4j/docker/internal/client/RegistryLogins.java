package io.swarm4j.docker.internal.client;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.model.AuthConfig;
import io.swarm4j.docker.RegistryCredentials;
import io.swarm4j.model.Payload;
import io.swarm4j.model.internal.ImageReference;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the registry credentials for an image, in the Engine API's format. The service's
 * credentials come first. They are followed by the node's credentials, which come from {@link
 * RegistryCredentials} or else from the docker CLI's configuration. This class is thread-safe.
 */
public record RegistryLogins(RegistryCredentials credentials, StoredLogins stored) {
  private static final Logger LOG = LoggerFactory.getLogger(RegistryLogins.class);
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  /**
   * Returns the credentials to try for an image, in order. The list is empty if no source has any.
   *
   * @param given the service's credentials, or null if it has none. They are left out if they name
   *     another registry
   * @param ofNode whether the node's credentials may be used, which is the case only in the default
   *     scope
   */
  public List<AuthConfig> of(String image, @Nullable Payload given, boolean ofNode) {
    List<AuthConfig> logins = new ArrayList<>();
    if (given != null && !new ImageReference(image).accepts(given)) {
      LOG.warn(
          "image={} is requested without the login of its service, because that login is for another registry; update the service with a login for {} (--with-registry-auth)",
          image,
          StoredLogins.registry(image));
    } else if (given != null) {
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
   * Returns credentials that contain only the address of the image's registry. Without an address,
   * docker-java would fill in Docker Hub. The address matters because an engine that stores images
   * in containerd, such as Docker 29, sends credentials only to the registry at that address.
   */
  private static AuthConfig blank(String image) {
    return new AuthConfig().withRegistryAddress(StoredLogins.registry(image));
  }

  /**
   * Parses a service's credentials, and returns an empty result if they are malformed. Their
   * content is never logged, not even in an error message.
   */
  private static Optional<AuthConfig> parse(Payload login, String image) {
    try {
      if (JSON.readTree(login.bytes()) instanceof ObjectNode fields) {
        return Optional.of(JSON.readerForUpdating(blank(image)).readValue(fields));
      }
    } catch (IOException malformed) {
      // The warning below covers this case without quoting the content.
    }
    LOG.warn(
        "the registry credentials of a service are ignored because they are not a valid JSON"
            + " object");
    return Optional.empty();
  }

  /**
   * Returns the node's credentials for an image as a value for the {@code X-Registry-Auth} header,
   * or null if there are none.
   */
  public @Nullable String header(String image) {
    return own(image).map(RegistryLogins::encoded).orElse(null);
  }

  public static String encoded(AuthConfig login) {
    try {
      return Base64.getUrlEncoder().encodeToString(JSON.writeValueAsBytes(login));
    } catch (IOException impossible) {
      throw new IllegalStateException(
          "the registry credentials could not be serialized as JSON", impossible);
    }
  }
}
