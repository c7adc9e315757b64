package io.swarm4j.sim;

import io.swarm4j.Admission;
import io.swarm4j.model.Check;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Resources;
import io.swarm4j.scheduler.PlacementOptions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a simulated swarm, including its size, its images and its seed. Instances
 * are immutable.
 */
public final class SimulationOptions {
  /** The default number of changes at which a log entry is full. Docker uses the same limit. */
  public static final int DEFAULT_ENTRY_SIZE = 200;

  private static final int DEFAULT_KEPT_TRACE = 200;

  private final SimulatedParts parts;
  private final PlacementOptions placement;
  private final List<Admission> admission;
  private final long seed;
  private final int managers;
  private final int workers;
  private final ClusterSpec cluster;
  private final Map<String, SimulatedImage> images;
  private final Resources nodeResources;
  private final int fullEntrySize;
  private final int keptTrace;
  private final boolean supervised;

  private SimulationOptions(Builder from) {
    this.placement = from.placement;
    this.admission = List.copyOf(from.admission);
    this.parts = from.parts == null ? new SimulatedEngine(placement) : from.parts;
    this.seed = from.seed;
    this.managers = from.managers;
    this.workers = from.workers;
    this.cluster = from.cluster;
    this.images = Map.copyOf(from.images);
    this.nodeResources = from.nodeResources;
    this.fullEntrySize = from.fullEntrySize;
    this.keptTrace = from.keptTrace;
    this.supervised = from.supervised;
  }

  /** Returns a builder for a swarm that by default has one manager, no workers and seed 1. */
  public static Builder builder() {
    return new Builder(null);
  }

  /** Returns a builder for a swarm whose parts a test observes or disturbs. */
  static Builder of(SimulatedParts parts) {
    return new Builder(parts);
  }

  SimulatedParts parts() {
    return parts;
  }

  PlacementOptions placement() {
    return placement;
  }

  List<Admission> admission() {
    return admission;
  }

  /** Returns the seed that determines all random choices of the simulation. */
  public long seed() {
    return seed;
  }

  /** Returns the names of the initial managers: m1, m2, and so on. */
  public List<String> managerNames() {
    return names("m", managers);
  }

  /** Returns the names of the initial workers: w1, w2, and so on. */
  public List<String> workerNames() {
    return names("w", workers);
  }

  private static List<String> names(String prefix, int count) {
    return IntStream.rangeClosed(1, count).mapToObj(number -> prefix + number).toList();
  }

  ClusterSpec cluster() {
    return cluster;
  }

  Map<String, SimulatedImage> images() {
    return images;
  }

  Resources nodeResources() {
    return nodeResources;
  }

  int fullEntrySize() {
    return fullEntrySize;
  }

  int keptTrace() {
    return keptTrace;
  }

  boolean supervised() {
    return supervised;
  }

  /** Builds {@link SimulationOptions}. This class is not thread-safe. */
  public static final class Builder {
    private final @Nullable SimulatedParts parts;
    private final List<Admission> admission = new ArrayList<>();
    private PlacementOptions placement = PlacementOptions.DEFAULT;
    private long seed = 1;
    private int managers = 1;
    private int workers;
    private ClusterSpec cluster = ClusterSpec.DEFAULT;
    private final Map<String, SimulatedImage> images = new LinkedHashMap<>();
    private Resources nodeResources = Resources.of(4, 16L << 30);
    private int fullEntrySize = DEFAULT_ENTRY_SIZE;
    private int keptTrace = DEFAULT_KEPT_TRACE;
    private boolean supervised = true;

    private Builder(@Nullable SimulatedParts parts) {
      this.parts = parts;
    }

    /** Sets the seed that determines all random choices of the simulation. The default is 1. */
    public Builder seed(long newSeed) {
      seed = newSeed;
      return this;
    }

    /**
     * Sets the number of managers, which are named m1, m2, and so on. Managers also run tasks. The
     * default is 1.
     */
    public Builder managers(int count) {
      managers = count;
      return this;
    }

    /** Sets the number of workers, which are named w1, w2, and so on. The default is 0. */
    public Builder workers(int count) {
      workers = count;
      return this;
    }

    /** Sets the settings of the swarm. The default is {@link ClusterSpec#DEFAULT}. */
    public Builder cluster(ClusterSpec spec) {
      cluster = spec;
      return this;
    }

    /**
     * Sets how the tasks of an image behave. A name without a tag matches all tags. Other images
     * behave like {@link SimulatedImage#INSTANT}.
     */
    public Builder image(String image, SimulatedImage behaviour) {
      images.put(image, behaviour);
      return this;
    }

    /** Sets the resources that each node reports. The default is 4 CPUs and 16 GiB of memory. */
    public Builder nodeResources(Resources resources) {
      nodeResources = resources;
      return this;
    }

    /**
     * Sets how tasks are placed. The default is {@link PlacementOptions#DEFAULT}.
     *
     * @since 0.13.0
     */
    public Builder placement(PlacementOptions options) {
      placement = Objects.requireNonNull(options, "options");
      return this;
    }

    /**
     * Adds an admission hook for the calls of {@link SimulatedCluster#newSwarm}.
     *
     * @since 0.13.0
     */
    public Builder admission(Admission link) {
      admission.add(Objects.requireNonNull(link, "link"));
      return this;
    }

    /**
     * Sets the number of changes at which a log entry is full. The default is {@value
     * SimulationOptions#DEFAULT_ENTRY_SIZE}.
     */
    public Builder fullEntrySize(int changes) {
      fullEntrySize = changes;
      return this;
    }

    /** Sets how many of the most recent trace lines are kept in memory. The default is 200. */
    public Builder keptTrace(int lines) {
      keptTrace = lines;
      return this;
    }

    /**
     * Sets whether the invariants are checked automatically at each commit. The default is true.
     */
    public Builder supervised(boolean checked) {
      supervised = checked;
      return this;
    }

    /**
     * Returns the options.
     *
     * @throws io.swarm4j.model.InvalidSpecException if there is no manager, if the entry size is
     *     less than 1, or if the number of workers or trace lines is negative
     */
    public SimulationOptions build() {
      Check.of("SimulationOptions")
          .that(managers >= 1, "managers", managers, "1 or more")
          .that(workers >= 0, "workers", workers, "0 or more")
          .that(fullEntrySize >= 1, "fullEntrySize", fullEntrySize, "1 or more")
          .that(keptTrace >= 0, "keptTrace", keptTrace, "0 or more")
          .orThrow();
      return new SimulationOptions(this);
    }
  }
}
