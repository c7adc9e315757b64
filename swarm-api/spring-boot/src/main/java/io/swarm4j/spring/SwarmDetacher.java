package io.swarm4j.spring;

import io.swarm4j.Swarm;
import io.swarm4j.internal.host.SwarmInternals;
import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;

/**
 * Detaches the application's swarm just before Spring would close it, which is after the beans that
 * depend on the swarm have been destroyed.
 */
final class SwarmDetacher implements DestructionAwareBeanPostProcessor {
  private volatile @Nullable Swarm swarm;

  /**
   * Selects the swarm to detach. A swarm without a data directory is closed and refused now,
   * because an error at the application's end would come too late.
   */
  void detachAtEnd(Swarm started) {
    if (!SwarmInternals.hasDataDirectory(started)) {
      started.close();
      Check.of("swarm4j")
          .that(
              false,
              Fault.Code.MISSING,
              "data-directory",
              "",
              "a directory, from which the next start adopts the containers that swarm4j.detach leaves running")
          .orThrow();
    }
    swarm = started;
  }

  @Override
  public boolean requiresDestruction(Object bean) {
    return bean instanceof Swarm;
  }

  @Override
  public void postProcessBeforeDestruction(Object bean, String name) {
    if (bean instanceof Swarm ending && ending.equals(swarm)) {
      ending.detach();
    }
  }
}
