package io.swarm4j.engine.internal.callers;

import io.swarm4j.Swarm;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.node.NewSecrets;
import io.swarm4j.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * A virtual node for the routes that serve a tenant. It acts as a manager but is not a node of the
 * swarm, and it exposes only the {@code Swarm} that is confined to the tenant's scope.
 *
 * @param registries contacts image registries on behalf of the tenant, or null for callers in the
 *     default scope
 */
public record ScopeSeat(Swarm swarm, @Nullable TenantRegistries registries) implements NodeSeat {

  @Override
  public String hostname() {
    return swarm.scope();
  }

  @Override
  public Time time() {
    return swarm.time();
  }

  @Override
  public Standing standing() {
    return Standing.ACTIVE;
  }

  @Override
  public @Nullable Node self() {
    return null;
  }

  @Override
  public boolean isManager() {
    return true;
  }

  @Override
  public void update(long version, ClusterSpec settings, NewSecrets secrets) {
    throw new PermissionDeniedException(
        "tenants cannot change the swarm's settings; ask the operator of the swarm");
  }
}
