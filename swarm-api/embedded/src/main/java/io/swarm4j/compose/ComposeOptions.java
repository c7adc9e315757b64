package io.swarm4j.compose;

import io.swarm4j.model.Check;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Names;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** How a compose file is read. Immutable. */
public final class ComposeOptions {
  private final String stackName;
  private final Map<String, String> environment;
  private final @Nullable Path directory;
  private final boolean strict;
  private final boolean selfContained;
  private final Meaning meaning;
  private final Set<String> profiles;

  /** Whose meaning a file has. */
  public enum Meaning {
    /** That of {@code docker stack deploy}. */
    STACK,
    /**
     * That of {@code docker compose}: services restart only if they say so, and {@code profiles},
     * {@code build}, {@code extends}, {@code include} and the long {@code env_file} count.
     */
    COMPOSE,
    /** That of the program which the file was written for, judged by its keys and its name. */
    DETECTED
  }

  private ComposeOptions(Builder builder) {
    stackName = builder.stackName;
    environment = Collections.unmodifiableMap(new TreeMap<>(builder.environment));
    directory = builder.directory;
    strict = builder.strict;
    selfContained = builder.selfContained;
    meaning = builder.meaning;
    profiles = builder.profiles;
  }

  /**
   * A stack of that name and an empty environment.
   *
   * @throws InvalidSpecException if the name is no DNS label
   */
  public static ComposeOptions of(String stackName) {
    return builder(stackName).build();
  }

  /** Starts from {@link #of}. */
  public static Builder builder(String stackName) {
    return new Builder(stackName);
  }

  /** Name of the stack, the prefix of all its names. */
  public String stackName() {
    return stackName;
  }

  /** Variables for interpolation; they win over those of the file {@code .env}. */
  public Map<String, String> environment() {
    return environment;
  }

  /** Folder that relative paths start from; empty for the folder of the compose file. */
  public Optional<Path> directory() {
    return Optional.ofNullable(directory);
  }

  /** Whether everything that is left out or changed in a swarm is refused instead. */
  public boolean strict() {
    return strict;
  }

  /** Whether keys that are unknown or not supported are dropped with a warning. */
  public boolean lenient() {
    return !strict;
  }

  /** Whether the text may name no file of this machine; see {@link Builder#selfContained}. */
  public boolean selfContained() {
    return selfContained;
  }

  /** Whose meaning the file has. */
  public Meaning meaning() {
    return meaning;
  }

  /** The profiles that are enabled; see {@link Builder#profiles}. */
  public Set<String> profiles() {
    return profiles;
  }

  /** Returns a builder that starts from these options. */
  public Builder toBuilder() {
    Builder builder = new Builder(stackName).environment(environment).strict(strict);
    builder.directory = directory;
    return builder.selfContained(selfContained).meaning(meaning).profiles(profiles);
  }

  /** Collects options. Not thread-safe. */
  public static final class Builder {
    private final String stackName;
    private Map<String, String> environment = Map.of();
    private @Nullable Path directory;
    private boolean strict;
    private boolean selfContained;
    private Meaning meaning = Meaning.STACK;
    private Set<String> profiles = Set.of();

    private Builder(String stackName) {
      this.stackName = stackName;
    }

    /** Variables for interpolation, such as {@code System.getenv()}; by default none. */
    public Builder environment(Map<String, String> variables) {
      environment = Map.copyOf(variables);
      return this;
    }

    /**
     * Folder that relative paths start from and where {@code .env} is looked for; by default the
     * folder of the compose file.
     */
    public Builder directory(Path folder) {
      directory = folder;
      return this;
    }

    /**
     * Whether a file is refused if anything in it is unknown, not supported or without effect in a
     * swarm, as fits tests of stack files. By default these are warnings.
     */
    public Builder strict(boolean refuseUnsupported) {
      strict = refuseUnsupported;
      return this;
    }

    /**
     * Whether the text is read without access to this machine, as fits text of other authors; false
     * by default. Then {@code .env} is not read, and {@code env_file}, the {@code file} of secrets
     * and configs, and relative host paths are refused. Its only variables are those of {@link
     * #environment}, which its author can read. The stacks of a scope are always read like this.
     */
    public Builder selfContained(boolean withoutFiles) {
      selfContained = withoutFiles;
      return this;
    }

    /** Whose meaning the file has; by default {@link Meaning#STACK}. */
    public Builder meaning(Meaning whose) {
      meaning = Objects.requireNonNull(whose, "meaning");
      return this;
    }

    /**
     * The profiles to enable in a file with Compose's meaning; {@code *} stands for all. By default
     * those of the variable {@code COMPOSE_PROFILES}.
     */
    public Builder profiles(Collection<String> enabled) {
      profiles = Set.copyOf(enabled);
      return this;
    }

    /** Changes nothing: unknown and unsupported keys are warnings unless {@link #strict} is set. */
    public Builder lenient(boolean dropUnsupported) {
      return this;
    }

    /**
     * Ends building.
     *
     * @throws InvalidSpecException if the stack's name is no DNS label
     */
    public ComposeOptions build() {
      Names.dnsLabel(Check.of("ComposeOptions"), stackName, "stackName").orThrow();
      return new ComposeOptions(this);
    }
  }
}
