package io.swarm4j.docker;

import java.util.Optional;

/**
 * Provides the credentials with which a node logs in to image registries. The provider is called
 * for every pull, so it can return credentials that expire. Set it with {@link
 * DockerRuntime.Builder#credentials}.
 */
@FunctionalInterface
public interface RegistryCredentials {

  /**
   * Returns the credentials for an image's registry.
   *
   * @param image the image reference from the spec, such as {@code registry:5000/team/app:1.2}
   * @return the credentials, or an empty result to use any credentials that the docker CLI has
   *     stored on this machine
   */
  Optional<Login> login(String image);

  /**
   * A provider without credentials of its own, so that the credentials stored by {@code docker
   * login} are used.
   */
  RegistryCredentials STORED = _ -> Optional.empty();

  /** A user name and password for a registry. */
  record Login(String username, String password) {
    /** Returns a description that omits the password. */
    @Override
    public String toString() {
      return "Login[" + username + "]";
    }
  }
}
