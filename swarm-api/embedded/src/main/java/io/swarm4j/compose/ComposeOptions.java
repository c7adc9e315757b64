package io.swarm4j.compose;

import io.swarm4j.model.Check;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.internal.ImageReference;
import io.swarm4j.model.internal.Names;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Immutable options for reading a compose file with {@link ComposeFile}, such as the name of the
 * stack and the variables for interpolation.
 *
 * <pre>{@code
 * ComposeOptions options =
 *     ComposeOptions.builder("shop").environment(System.getenv()).strict(true).build();
 * }</pre>
 *
 * <p>See {@code docs/compose.md} in the manual.
 */
public final class ComposeOptions {
  private final String stackName;
  private final Map<String, String> environment;
  private final @Nullable Path directory;
  private final @Nullable Boolean strict;
  private final boolean selfContained;
  private final @Nullable Path confinedTo;
  private final String pushTo;
  private final Consumer<String> buildOutput;
  private final boolean containers;
  private final @Nullable Meaning meaning;
  private final Set<String> profiles;
  private final Set<String> services;
  private final Set<String> excludedServices;

  /**
   * Selects whether a file is interpreted as {@code docker stack deploy} or as {@code docker
   * compose} would interpret it.
   *
   * @since 0.4.0
   */
  public enum Meaning {
    /** Interprets the file as {@code docker stack deploy} does. */
    STACK,
    /**
     * Interprets the file as {@code docker compose} does. A service restarts only if the file says
     * so, and {@code profiles}, {@code build}, {@code extends}, {@code include} and the long form
     * of {@code env_file} take effect.
     */
    COMPOSE,
    /**
     * Chooses between {@link #STACK} and {@link #COMPOSE} based on the keys and the name of the
     * file.
     */
    DETECTED
  }

  private ComposeOptions(Builder builder) {
    stackName = builder.stackName;
    environment = Collections.unmodifiableMap(new TreeMap<>(builder.environment));
    directory = builder.directory;
    strict = builder.strict;
    selfContained = builder.selfContained;
    confinedTo = builder.confinedTo;
    pushTo = builder.pushTo;
    buildOutput = builder.buildOutput;
    containers = builder.containers;
    meaning = builder.meaning;
    profiles = builder.profiles;
    services = builder.services;
    excludedServices = builder.excludedServices;
  }

  /**
   * Returns the default options for a stack with the given name. No variables are set.
   *
   * @throws InvalidSpecException if the name is not a valid DNS label
   */
  public static ComposeOptions of(String stackName) {
    return builder(stackName).build();
  }

  /**
   * Returns a builder for the options of a stack with the given name. All other options have their
   * defaults.
   */
  public static Builder builder(String stackName) {
    return new Builder(stackName);
  }

  /**
   * Returns the name of the stack, which is the prefix of the names of its services, networks,
   * volumes, secrets and configs.
   */
  public String stackName() {
    return stackName;
  }

  /**
   * Returns the variables for interpolation. They take precedence over the variables in the {@code
   * .env} file.
   */
  public Map<String, String> environment() {
    return environment;
  }

  /**
   * Returns the folder against which relative paths are resolved, or an empty optional if the
   * folder of the compose file is used.
   */
  public Optional<Path> directory() {
    return Optional.ofNullable(directory);
  }

  /**
   * Returns whether each setting that would be dropped is an error. See {@link Builder#strict}.
   *
   * @since 0.2.0
   */
  public boolean strict() {
    return Boolean.TRUE.equals(strict);
  }

  @Nullable Boolean strictness() {
    return strict;
  }

  /**
   * Returns whether some settings are dropped with a warning. This is the opposite of {@link
   * #strict}.
   */
  public boolean lenient() {
    return !strict();
  }

  /**
   * Returns whether the compose file is forbidden to refer to files on this machine. See {@link
   * Builder#selfContained}.
   *
   * @since 0.3.0
   */
  public boolean selfContained() {
    return selfContained;
  }

  /**
   * {@return the folder that no path of the file may leave, or empty if there is none}
   *
   * @since 0.13.0
   */
  public Optional<Path> confinedTo() {
    return Optional.ofNullable(confinedTo);
  }

  Project.@Nullable Confinement confinement() {
    return confinedTo == null ? null : new Project.Confinement(confinedTo, pushTo, buildOutput);
  }

  /**
   * Returns whether the file is interpreted as a stack file or as a file for {@code docker
   * compose}.
   *
   * @since 0.4.0
   */
  public Meaning meaning() {
    return Objects.requireNonNullElse(
        meaning, confinedTo == null ? Meaning.STACK : Meaning.DETECTED);
  }

  boolean hasMeaning() {
    return meaning != null;
  }

  /**
   * Returns whether the file is read for a swarm that runs it as containers. See {@link
   * Builder#containers}.
   *
   * @return true if the services follow the rules for the containers of a test
   * @since 0.6.0
   */
  public boolean containers() {
    return containers;
  }

  /**
   * Returns the Compose profiles that are enabled explicitly. See {@link Builder#profiles}.
   *
   * @since 0.4.0
   */
  public Set<String> profiles() {
    return profiles;
  }

  /**
   * Returns the services to read, or an empty set for all; see {@link Builder#services}.
   *
   * @since 0.5.0
   */
  public Set<String> services() {
    return services;
  }

  /**
   * Returns the services to leave out; see {@link Builder#excludedServices}.
   *
   * @since 0.5.0
   */
  public Set<String> excludedServices() {
    return excludedServices;
  }

  /**
   * Returns a builder that starts from these options.
   *
   * @since 0.3.0
   */
  public Builder toBuilder() {
    Builder builder = new Builder(stackName).environment(environment);
    builder.strict = strict;
    builder.directory = directory;
    builder.confinedTo = confinedTo;
    builder.pushTo = pushTo;
    builder.buildOutput = buildOutput;
    builder.services(services).excludedServices(excludedServices).containers(containers);
    builder.meaning = meaning;
    return builder.selfContained(selfContained).profiles(profiles);
  }

  /** A builder for {@link ComposeOptions}. Not thread-safe. */
  public static final class Builder {
    private final String stackName;
    private Map<String, String> environment = Map.of();
    private @Nullable Path directory;
    private @Nullable Boolean strict;
    private boolean selfContained;
    private @Nullable Path confinedTo;
    private String pushTo = "";
    private Consumer<String> buildOutput = _ -> {};
    private boolean containers;
    private @Nullable Meaning meaning;
    private Set<String> profiles = Set.of();
    private Set<String> services = Set.of();
    private Set<String> excludedServices = Set.of();

    private Builder(String stackName) {
      this.stackName = stackName;
    }

    /**
     * Sets the variables for interpolation, such as {@code System.getenv()}. By default there are
     * none.
     */
    public Builder environment(Map<String, String> variables) {
      environment = Map.copyOf(variables);
      return this;
    }

    /**
     * Sets the folder against which relative paths are resolved and from which {@code .env} is
     * read. The default is the folder of the compose file.
     */
    public Builder directory(Path folder) {
      directory = folder;
      return this;
    }

    /**
     * Sets what happens to a setting that cannot take effect. With true, each such setting is an
     * error, which is useful for checking files in tests. With false, unknown and unsupported keys
     * are dropped with a warning.
     *
     * <p>By default, a setting is dropped only if the tool of the file's {@linkplain #meaning
     * meaning} ignores it too.
     *
     * @since 0.2.0
     */
    public Builder strict(boolean refuseUnsupported) {
      strict = refuseUnsupported;
      return this;
    }

    /**
     * Sets whether the compose file is read without access to the files of this machine. Use this
     * for text that you do not trust. The default is false, but the stacks of a tenant's scope are
     * always read this way.
     *
     * <p>If this option is set, {@code .env} is not read, and {@code env_file}, the {@code file}
     * key of secrets and configs, and relative host paths are errors. The only variables are those
     * passed to {@link #environment}. The author of the text can read their values, so do not pass
     * secrets.
     *
     * @since 0.3.0
     */
    public Builder selfContained(boolean withoutFiles) {
      selfContained = withoutFiles;
      return this;
    }

    /**
     * Confines the file to a folder, such as a customer's checkout. The file may use {@code .env},
     * {@code env_file}, {@code extends}, {@code include} and {@code build} below that folder, also
     * in the scope of a tenant. Mounted files reach its tasks as read-only copies. See {@code
     * docs/builds.md} in the manual. By default a file is not confined.
     *
     * @param folder the folder that no path or link may leave
     * @return this builder
     * @since 0.13.0
     */
    public Builder confinedTo(Path folder) {
      confinedTo = folder.toAbsolutePath().normalize();
      return this;
    }

    /**
     * Sets where the images of a {@linkplain #confinedTo confined} file are pushed if the file
     * names no registry for them. By default they stay on the engine that has built them.
     *
     * @param prefix a registry with a path, such as {@code registry.example.com/acme}, to which the
     *     name of each service is appended
     * @return this builder
     * @since 0.13.0
     */
    public Builder pushTo(String prefix) {
      pushTo = prefix.replaceFirst("/$", "");
      return this;
    }

    /**
     * Sets the receiver of the output of a {@linkplain #confinedTo confined} file's builds. By
     * default only the last lines of a failed build are shown, in its exception.
     *
     * @param output receives each line, on a thread of the swarm
     * @return this builder
     * @since 0.13.0
     */
    public Builder buildOutput(Consumer<String> output) {
      buildOutput = Objects.requireNonNull(output, "output");
      return this;
    }

    /**
     * Sets whether the file is interpreted as a stack file or as a file for {@code docker compose}.
     * The default is {@link Meaning#STACK}, and {@link Meaning#DETECTED} for a {@linkplain
     * #confinedTo confined} file.
     *
     * @since 0.4.0
     */
    public Builder meaning(Meaning whose) {
      meaning = Objects.requireNonNull(whose, "meaning");
      return this;
    }

    /**
     * Sets whether the file is read for a swarm that runs it with {@link
     * io.swarm4j.Swarm.Builder#containers}. The file then has Compose's meaning, whatever {@link
     * #meaning} says, and its services follow the rules for the containers of a test. The default
     * is false.
     *
     * @param enabled whether the services will run as containers of one engine
     * @return this builder
     * @since 0.6.0
     */
    public Builder containers(boolean enabled) {
      containers = enabled;
      return this;
    }

    /**
     * Sets the Compose profiles to enable; {@code *} enables all of them. Profiles apply only to a
     * file that is interpreted as {@code docker compose} does. By default, the profiles in the
     * variable {@code COMPOSE_PROFILES} are enabled.
     *
     * @since 0.4.0
     */
    public Builder profiles(Collection<String> enabled) {
      profiles = Set.copyOf(enabled);
      return this;
    }

    /**
     * Reads only these services and the services that they depend on, as {@code docker compose up
     * SERVICE...} does. Naming a service enables its profiles. By default, all services are read.
     * Reading fails with a {@link ComposeException} if the file does not define one of the names.
     *
     * @param names the names that the services have in the file
     * @since 0.5.0
     */
    public Builder services(Collection<String> names) {
      services = Set.copyOf(names);
      return this;
    }

    /**
     * Leaves these services out, even if other services depend on them. The other services then
     * start without waiting for them. By default, no service is left out. Reading fails with a
     * {@link ComposeException} if the file does not define one of the names.
     *
     * @param names the names that the services have in the file
     * @since 0.5.0
     */
    public Builder excludedServices(Collection<String> names) {
      excludedServices = Set.copyOf(names);
      return this;
    }

    /** With true, acts as {@code strict(false)}, unless {@link #strict} is set. */
    public Builder lenient(boolean dropUnsupported) {
      if (dropUnsupported && strict == null) {
        strict = false;
      }
      return this;
    }

    /**
     * Builds the options.
     *
     * @throws InvalidSpecException if the stack's name is not a valid DNS label
     */
    public ComposeOptions build() {
      Names.dnsLabel(Check.of("ComposeOptions"), stackName, "stackName")
          .that(
              pushTo.isEmpty() || new ImageReference(pushTo + "/image").registry() != null,
              "pushTo",
              pushTo,
              "a registry's host with an optional path, such as registry.example.com/acme")
          .that(
              pushTo.isEmpty() || confinedTo != null,
              "pushTo",
              pushTo,
              "no value without confinedTo")
          .orThrow();
      return new ComposeOptions(this);
    }
  }
}
