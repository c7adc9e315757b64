package io.swarm4j.compose;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What the compose files of a {@link Stack} say beyond its specs. A deployment acts on these facts,
 * but does not store them. Pass the value on unchanged when you copy a stack.
 *
 * @param images how to obtain images, by the full names of their services
 * @param folders the sources of bind mounts that are created if they are missing
 * @param omitted the full names of the services that a profile or a selection has left out
 * @param restartsWith for each service, the dependencies whose update restarts it
 * @param keys the keys whose effect depends on the swarm
 * @param strict the value of {@link ComposeOptions.Builder#strict}, or null if it was not set
 * @param confinement the settings of a file that is confined to a folder, or null for any other
 *     file
 * @since 0.13.0
 */
public record Project(
    Map<String, Image> images,
    Set<String> folders,
    Set<String> omitted,
    Map<String, Set<String>> restartsWith,
    List<Key> keys,
    @Nullable Boolean strict,
    @Nullable Confinement confinement) {

  /** The value for a stack that consists only of its specs. */
  public static final Project NONE =
      new Project(Map.of(), Set.of(), Set.of(), Map.of(), List.of(), null, null);

  /** Creates an instance with immutable copies of the collections. */
  public Project {
    images = Map.copyOf(images);
    folders = Set.copyOf(folders);
    omitted = Set.copyOf(omitted);
    restartsWith = Map.copyOf(restartsWith);
    keys = List.copyOf(keys);
  }

  /**
   * The source of a service's image.
   *
   * @param pullPolicy the value of {@code pull_policy}, or an empty string for the default
   * @param isNamed false if the service has no key {@code image}, so that no registry has the image
   * @param build the {@code build} section, or null if there is none that can be used
   */
  public record Image(String pullPolicy, boolean isNamed, @Nullable Build build) {

    /** {@return whether the image may come from a registry} */
    public boolean mayPull() {
      return isNamed && !pullPolicy.matches("never|build");
    }

    /** {@return whether the policy asks for a pull of an image that the engine has} */
    public boolean refreshes() {
      return isNamed && pullPolicy.matches("always|daily|weekly|every_.*");
    }
  }

  /**
   * The {@code build} section of a service. Each component has the meaning of its compose key, and
   * a text is empty if the key is absent.
   *
   * @param secrets the name of the stack's secret for each id that the Dockerfile can mount
   * @param additionalContexts the absolute path or URL of each context. The value {@code
   *     service:NAME} has the full name of a service
   */
  public record Build(
      String context,
      String dockerfile,
      String dockerfileInline,
      String target,
      String network,
      Map<String, String> args,
      Map<String, String> labels,
      Map<String, String> secrets,
      Map<String, String> additionalContexts,
      boolean noCache,
      boolean pull) {

    /** Creates an instance with immutable copies of the maps. */
    public Build {
      args = Map.copyOf(args);
      labels = Map.copyOf(labels);
      secrets = Map.copyOf(secrets);
      additionalContexts = Map.copyOf(additionalContexts);
    }

    /** Returns a description without the arguments, which can hold secrets. */
    @Override
    public String toString() {
      return "Build[" + dockerfile + "]";
    }
  }

  /**
   * A key that some swarms cannot apply.
   *
   * @param report the position of the key, and what to tell the user if the swarm lacks what the
   *     key needs
   */
  public record Key(Need need, ComposeFault report) {}

  /** What a key needs in order to take effect. */
  public enum Need {
    /** The service runs as a container. */
    CONTAINER,
    /** The service runs as a container, and all nodes share one engine. */
    ONE_ENGINE,
    /**
     * The service and the one whose network it shares are such containers, or the sharing is
     * imitated.
     */
    SHARED_NETWORK,
    /** The containers are on the swarm's own networks, and not on those of one engine. */
    DATA_PLANE,
    /** The swarm builds images. */
    BUILD,
    /** The external volume exists. */
    VOLUME,
    /** The file has Compose's meaning, because {@code docker stack deploy} ignores the key. */
    COMPOSE,
    /** No swarm applies the key, although the tool of the file's meaning does. */
    UNSUPPORTED,
    /** No swarm applies the key, and a container must not run without it. */
    SECURITY
  }

  /** Returns a copy with other sources of images. */
  public Project withImages(Map<String, Image> others) {
    return new Project(others, folders, omitted, restartsWith, keys, strict, confinement);
  }

  /**
   * The settings of a file that is confined to a folder.
   *
   * @param pushTo the prefix for built images that name no registry, or an empty string
   * @param output receives the lines of the builds
   */
  public record Confinement(Path folder, String pushTo, Consumer<String> output) {}
}
