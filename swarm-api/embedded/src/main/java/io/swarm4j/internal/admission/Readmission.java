package io.swarm4j.internal.admission;

import io.swarm4j.internal.runtime.NetworkSurroundings;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Revalidates on the leader a change that a follower computed from an older state.
 *
 * <p>The caller has already checked that the object to be changed is the same in both states. This
 * class repeats the checks that depend on other objects, such as names, ports, references and
 * quotas. The follower therefore need not run the request again just because of unrelated writes.
 * The class is stateless and runs within the leader's transaction.
 */
public final class Readmission {
  private Readmission() {}

  /**
   * Checks whether an object is still valid in the newest state. A request has computed the object
   * from an older state.
   *
   * @param whole the newest state, which does not include the request's change
   * @param made the object that the request wants to store
   * @return false if the object is invalid, or if this method cannot validate it. The request must
   *     then be run again, and that run reports any error
   */
  public static boolean holds(State whole, StoreObject made, Eligibility eligibility) {
    if (made instanceof Scope scope) {
      return whole.scope(scope.id()) != null || whole.scopeNamed(scope.name()) == null;
    }
    State state = whole.in(made.scope());
    StoreObject present = state.object(made.id());
    try {
      if (made instanceof StoredRecord record) {
        RecordLimits.check(state, record);
        return true;
      }
      ScopeQuotas.check(whole, List.of(new Change(present, made)), eligibility);
      if (made instanceof Service service) {
        service(state, (Service) present, service, eligibility);
        return true;
      }
      if (made instanceof Network network && present == null) {
        SpecValidator.newNetwork(state, network.spec(), NetworkSurroundings.NONE);
        return true;
      }
    } catch (SwarmException refused) {
      return false;
    }
    if (made instanceof VersionedPayload payload) {
      return present != null || follows(state, payload);
    }
    return made instanceof Cluster
        || (made instanceof Node after
            && present instanceof Node before
            && after.role() == before.role()
            // Returns false for a change of a node's role, so that the request runs again. Whether
            // such a change is allowed depends on the quorum.
            && after.spec().role() == before.spec().role());
  }

  private static void service(
      State state, @Nullable Service before, Service after, Eligibility eligibility) {
    // Validates the spec without checking whether the nodes can execute its health probes. The
    // follower that forwarded the request has already checked that.
    SpecValidator admission =
        new SpecValidator(state, _ -> List.of(), List.of()).withEligibility(eligibility);
    if (before == null) {
      admission.newService(after.spec());
    } else if (!after.isRemoved()) {
      admission.changedService(before, after.spec());
    }
  }

  /**
   * Returns whether a new secret or config has the expected version number. That number is one more
   * than the latest stored version with the same name, or 1 if the name is not in use.
   */
  private static boolean follows(State state, VersionedPayload made) {
    String name = made.which().name();
    VersionedPayload latest =
        made instanceof Secret ? state.secretNamed(name) : state.configNamed(name);
    return made.which().version() == (latest == null ? 1 : latest.which().version() + 1);
  }
}
