package io.swarm4j.network.lb.internal;

import io.swarm4j.network.lb.Applied;
import io.swarm4j.network.lb.Balancer;
import io.swarm4j.network.lb.BalancerConfig;
import io.swarm4j.network.lb.Frontend;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Changes some frontends of a {@link Balancer}, at a cost that is independent of the others. */
public abstract class PartialUpdates {
  private static volatile @Nullable Function<Balancer, PartialUpdates> accessor;

  /** Receives the accessor for a balancer. Only {@link Balancer} calls this method. */
  public static void install(Function<Balancer, PartialUpdates> newAccessor) {
    accessor = newAccessor;
  }

  public static PartialUpdates of(Balancer balancer) {
    return Objects.requireNonNull(accessor).apply(balancer);
  }

  /** Checks whether a socket has closed unexpectedly, which only a whole configuration repairs. */
  public abstract boolean hasLostListener();

  /**
   * Replaces some frontends, with the guarantees of {@link Balancer#apply}. The previous request
   * must have succeeded. The result lists no open addresses, and only the bind failures of the
   * added frontends.
   *
   * @param gone the frontends of the current configuration to remove or replace
   */
  public abstract CompletionStage<Applied> replace(List<Frontend> gone, BalancerConfig added);
}
