package io.swarm4j.compose;

import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import java.util.List;

/**
 * The content of a compose file, as specs that can be deployed to a swarm. {@link ComposeFile}
 * creates instances.
 *
 * <p>The names in the specs have the stack's prefix, unless the file sets a name explicitly, and
 * every spec has the label {@link #NAMESPACE_LABEL}.
 *
 * @param name the name of the stack
 * @param services the services, in the order of the file
 * @param networks the networks that the stack owns and that its services use, with the default
 *     network first
 * @param secrets the secrets that the stack owns
 * @param configs the configs that the stack owns
 * @param externals the external networks, secrets and configs that the services use, which must
 *     already exist
 * @param warnings the warnings about the file, sorted by position
 * @param project what the file says beyond the specs, such as builds. Since 0.13.0
 */
public record Stack(
    String name,
    List<ServiceSpec> services,
    List<NetworkSpec> networks,
    List<SecretSpec> secrets,
    List<ConfigSpec> configs,
    List<ExternalReference> externals,
    List<Warning> warnings,
    Project project) {

  /**
   * The label whose value is the name of the stack that owns an object. Docker uses the same label.
   */
  public static final String NAMESPACE_LABEL = "com.docker.stack.namespace";

  /**
   * The service label whose value is the image as it is written in the compose file, before it is
   * pinned to a digest.
   */
  public static final String IMAGE_LABEL = "com.docker.stack.image";

  public Stack {
    services = List.copyOf(services);
    networks = List.copyOf(networks);
    secrets = List.copyOf(secrets);
    configs = List.copyOf(configs);
    externals = List.copyOf(externals);
    warnings = List.copyOf(warnings);
  }

  /** Creates a stack that builds no image and creates no folder. */
  public Stack(
      String name,
      List<ServiceSpec> services,
      List<NetworkSpec> networks,
      List<SecretSpec> secrets,
      List<ConfigSpec> configs,
      List<ExternalReference> externals,
      List<Warning> warnings) {
    this(name, services, networks, secrets, configs, externals, warnings, Project.NONE);
  }

  /**
   * Returns a copy of this stack with other specs for its services.
   *
   * @since 0.13.0
   */
  public Stack withServices(List<ServiceSpec> specs) {
    return new Stack(name, specs, networks, secrets, configs, externals, warnings, project);
  }

  /** Returns the names of the external objects of the given kind, in the order of the file. */
  public List<String> externalNames(ExternalReference.Kind kind) {
    return externals.stream()
        .filter(external -> external.kind() == kind)
        .map(ExternalReference::name)
        .toList();
  }
}
