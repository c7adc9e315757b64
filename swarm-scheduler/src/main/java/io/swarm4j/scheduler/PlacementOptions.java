package io.swarm4j.scheduler;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Configures how the scheduler places tasks, with a strategy, custom filters and scorers. Instances
 * are immutable.
 *
 * <pre>{@code
 * PlacementOptions options =
 *     PlacementOptions.builder()
 *         .scorer((spec, usage) -> usage.freeMemoryBytes(), 1)
 *         .build();
 * }</pre>
 *
 * <p>Pass the options to {@code Swarm.Builder.placement} or {@code SwarmNodeBuilder.placement}. See
 * {@code docs/extending.md} in the manual.
 */
public final class PlacementOptions {

  /** The default options, which spread tasks like Docker and use no custom filters or scorers. */
  public static final PlacementOptions DEFAULT = builder().build();

  private static final int MAX_EXTENSIONS = 32;

  private final Strategy strategy;
  private final List<Filter> filters;
  private final List<WeightedScorer> scorers;
  private final ClusterVolumes volumes;
  private final @Nullable Long seed;

  private PlacementOptions(Builder builder) {
    this.strategy = builder.strategy;
    this.filters = List.copyOf(builder.filters);
    this.scorers = List.copyOf(builder.scorers);
    this.volumes = builder.volumes;
    this.seed = builder.seed;
  }

  /** A scorer and the factor by which its scores are multiplied. */
  public record WeightedScorer(Scorer scorer, double weight) {}

  /** Returns a builder that is initialized with the default options. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Returns the strategy that chooses among the nodes that pass all filters. The default is {@link
   * Strategy#SPREAD}.
   */
  public Strategy strategy() {
    return strategy;
  }

  /** Returns the custom filters, in the order in which they run. By default, there are none. */
  public List<Filter> filters() {
    return filters;
  }

  /**
   * Returns the custom scorers, whose scores take precedence over the strategy. By default, there
   * are none.
   */
  public List<WeightedScorer> scorers() {
    return scorers;
  }

  /**
   * Returns the lookup that tells which cluster volumes a node can mount. The default is {@link
   * ClusterVolumes#NONE}.
   */
  public ClusterVolumes volumes() {
    return volumes;
  }

  /**
   * Returns the seed that breaks ties between otherwise equal nodes. It is empty by default, in
   * which case the seed is derived from the cluster's id.
   */
  public OptionalLong seed() {
    return seed == null ? OptionalLong.empty() : OptionalLong.of(seed);
  }

  /** Builds {@link PlacementOptions}. */
  public static final class Builder {
    private final List<Filter> filters = new ArrayList<>();
    private final List<WeightedScorer> scorers = new ArrayList<>();
    private Strategy strategy = Strategy.SPREAD;
    private ClusterVolumes volumes = ClusterVolumes.NONE;
    private @Nullable Long seed;

    private Builder() {}

    /**
     * Sets the strategy that chooses among the nodes that pass all filters. The default is {@link
     * Strategy#SPREAD}.
     */
    public Builder strategy(Strategy newStrategy) {
      strategy = newStrategy;
      return this;
    }

    /**
     * Adds a custom filter. Custom filters run after the built-in filters, in the order in which
     * they were added.
     */
    public Builder filter(Filter filter) {
      filters.add(filter);
      return this;
    }

    /**
     * Adds a custom scorer. The scheduler prefers the node with the highest weighted sum of scores.
     *
     * @param weight the factor by which the scorer's scores are multiplied; a negative weight
     *     reverses its preference
     */
    public Builder scorer(Scorer scorer, double weight) {
      scorers.add(new WeightedScorer(scorer, weight));
      return this;
    }

    /**
     * Sets the lookup that tells which cluster volumes a node can mount. By default, no node can
     * mount any cluster volume.
     */
    public Builder volumes(ClusterVolumes newVolumes) {
      volumes = newVolumes;
      return this;
    }

    /**
     * Sets the seed that breaks ties between otherwise equal nodes. The same seed produces the same
     * placement. By default, the seed is derived from the cluster's id.
     */
    public Builder seed(long newSeed) {
      seed = newSeed;
      return this;
    }

    /**
     * Creates the options.
     *
     * @throws IllegalArgumentException if two filters have the same name, a weight is not finite,
     *     or there are more than 32 filters or more than 32 scorers
     */
    public PlacementOptions build() {
      Set<String> names = new LinkedHashSet<>();
      for (Filter filter : filters) {
        if (!names.add(filter.name())) {
          throw new IllegalArgumentException(
              "two filters are named '" + filter.name() + "'; give each a name of its own");
        }
      }
      for (WeightedScorer scorer : scorers) {
        if (!Double.isFinite(scorer.weight())) {
          throw new IllegalArgumentException(
              "the weight of scorer '"
                  + scorer.scorer().name()
                  + "' is "
                  + scorer.weight()
                  + "; it must be a finite number");
        }
      }
      if (filters.size() > MAX_EXTENSIONS || scorers.size() > MAX_EXTENSIONS) {
        throw new IllegalArgumentException(
            filters.size()
                + " filters and "
                + scorers.size()
                + " scorers were given; at most "
                + MAX_EXTENSIONS
                + " of each are possible");
      }
      return new PlacementOptions(this);
    }
  }
}
