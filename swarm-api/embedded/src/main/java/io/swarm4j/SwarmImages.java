package io.swarm4j;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * Builds the images of a scope, and keeps its logins for registries.
 *
 * <pre>{@code
 * Swarm acme = swarm.scopes().open("acme");
 * acme.images().login("registry.example.com", "acme", System.getenv("REGISTRY_PASSWORD"));
 * String name = "registry.example.com/acme/web";
 * String image = acme.images().build(Path.of("checkout"), name, System.out::println);
 * acme.services().apply(ServiceSpec.of("web", image));
 * }</pre>
 *
 * <p>See {@code docs/builds.md} in the manual.
 *
 * @since 0.13.0
 */
public interface SwarmImages {
  /**
   * Builds an image from the {@code Dockerfile} of a folder, on the container engine of this
   * process. The image is private to this scope. To cancel the build, interrupt the calling thread.
   *
   * <p>If the name begins with a registry's host, the image is pushed there with the scope's login.
   * Otherwise it stays on the engine, which all nodes of the swarm must then share.
   *
   * @param folder the build context, which may have up to 1 GiB outside of {@code .dockerignore}
   * @param name the name of the image, such as {@code registry.example.com/acme/web:1} or {@code
   *     web}
   * @param output receives each line of the build and the push, on a thread of the swarm
   * @return the name for a service's spec, which always means this build. It has the digest of a
   *     pushed image
   * @throws io.swarm4j.model.ConflictException with the last output if the build or the push fails
   *     or exceeds its time limit, or if this process has no engine
   * @throws io.swarm4j.model.InvalidSpecException if the name or the folder cannot be used
   * @throws io.swarm4j.model.PermissionDeniedException if the scope is a tenant's, and its policy
   *     lacks {@link io.swarm4j.model.ScopePolicy#withUnisolatedBuilds}
   * @throws io.swarm4j.model.UnavailableException if the calling thread is interrupted
   */
  String build(Path folder, String name, Consumer<String> output);

  /**
   * Adds or replaces the scope's login for a registry. It serves every pull, build and push of the
   * scope from that registry, unless a service has a login of its own. No task is restarted, and
   * the registry is not asked.
   *
   * @param registry the host as it begins an image's name, such as {@code
   *     registry.example.com:5000} or {@code docker.io}
   * @param user the name of the user
   * @param password the password or access token
   * @throws io.swarm4j.model.InvalidSpecException if the registry is no host, or the scope already
   *     has 100 logins
   */
  void login(String registry, String user, String password);

  /**
   * Removes the scope's login for a registry.
   *
   * @param registry the host of the registry
   * @return whether the scope had such a login
   */
  boolean logout(String registry);

  /** {@return the registries for which the scope has a login, in alphabetical order} */
  List<String> logins();
}
