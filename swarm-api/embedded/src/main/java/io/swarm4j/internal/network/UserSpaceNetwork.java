package io.swarm4j.internal.network;

import io.swarm4j.Diagnosis;
import io.swarm4j.PortProblem;
import io.swarm4j.agent.internal.Sample;
import io.swarm4j.internal.runtime.NetworkAccess;
import io.swarm4j.model.Task;
import io.swarm4j.network.dataplane.TrafficCounts;
import io.swarm4j.network.internal.dataplane.UserSpacePlane;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The base class for networks that delegate to a user-space data plane while this process runs one,
 * and to a fallback otherwise. This class is thread-safe.
 */
public abstract class UserSpaceNetwork implements ManagerNetwork {
  final String name;

  UserSpaceNetwork(String name) {
    this.name = name;
  }

  /**
   * Returns the user-space data plane that this process currently runs, or null if it runs none.
   */
  abstract @Nullable UserSpacePlane runningPlane();

  /**
   * Returns the implementation to which this class delegates while no user-space data plane runs in
   * this process.
   */
  abstract NetworkAccess fallback();

  @Override
  public CompletionStage<@Nullable Void> inForce(long revision) {
    UserSpacePlane plane = runningPlane();
    return plane == null ? fallback().inForce(revision) : plane.inForce(revision);
  }

  @Override
  public CompletionStage<Void> withdrawn(Task task, long revision) {
    UserSpacePlane plane = runningPlane();
    return (plane == null ? fallback() : plane).withdrawn(task, revision);
  }

  @Override
  public CompletionStage<List<Diagnosis>> diagnose(boolean repair) {
    UserSpacePlane plane = runningPlane();
    return plane == null
        ? fallback().diagnose(repair)
        : plane
            .inspect(repair)
            .thenApply(seen ->
                List.of(
                    new Diagnosis(name, seen.intended(), seen.applied(), seen.differences(), "")));
  }

  @Override
  public TrafficCounts traffic() {
    UserSpacePlane plane = runningPlane();
    return plane == null ? TrafficCounts.NONE : plane.counts();
  }

  @Override
  public List<Sample> takeConnections(boolean all) {
    UserSpacePlane plane = runningPlane();
    return plane == null ? List.of() : plane.takeConnections(all);
  }

  @Override
  public List<PortProblem> portProblems() {
    UserSpacePlane plane = runningPlane();
    return (plane == null ? fallback() : of(plane)).portProblems();
  }

  /** Returns access to the ports of a data plane that runs without a manager. */
  public static NetworkAccess of(UserSpacePlane plane) {
    return new NetworkAccess() {
      @Override
      public CompletionStage<@Nullable Void> inForce(long revision) {
        return plane.inForce(revision);
      }

      @Override
      public List<PortProblem> portProblems() {
        return plane.closedPorts().stream()
            .map(port ->
                new PortProblem(
                    port.service(), port.node(), port.address(), port.cause(), port.scope()))
            .toList();
      }
    };
  }
}
