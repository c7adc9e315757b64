package io.swarm4j.internal.services;

import io.swarm4j.Convergence;
import io.swarm4j.internal.host.Host;
import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.ImageSupport;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a stack cannot converge, so that a wait for the stack can end before its timeout. An
 * instance belongs to a single wait and is confined to that wait's event loop.
 */
public final class StuckStackDetector {
  /**
   * How long to keep waiting for a stack after one of its services has failed permanently. The
   * delay allows the problems of its other services to be reported too.
   */
  private static final Duration GRACE = Duration.ofSeconds(5);

  /**
   * How long crashing tasks are tolerated before the wait for the stack gives up. The time starts
   * only after all other services have become ready, because a task may crash merely because a
   * service that it needs is missing.
   */
  private static final Duration CRASH_GRACE = Duration.ofSeconds(10);

  private static final int MAX_CRASHES = 3;
  private static final int KILLED = 137;

  private final Host host;
  private final List<ServiceId> services;

  /**
   * Whether all nodes of the swarm run in this JVM. If so, a task that no current node can start is
   * treated as a permanent failure, because no node with the missing image or a free port can join
   * later.
   */
  private final boolean embedded;

  private final long firstRevision;
  private @Nullable MonotonicTime doomedSince;
  private @Nullable MonotonicTime crashingSince;

  public StuckStackDetector(Host host, List<ServiceId> services) {
    this.host = host;
    this.services = services;
    this.embedded = !host.nodes().nodeAddresses().isEmpty();
    this.firstRevision = host.known().revision();
  }

  /**
   * Returns whether a failure of the stack has been detected, and the grace period before giving up
   * on the stack has begun. In that case, {@link #isReached} may become true through the passing of
   * time alone.
   */
  boolean isGracePeriodRunning() {
    return doomedSince != null || crashingSince != null;
  }

  /**
   * Returns whether the stack can no longer converge, so that the caller can stop waiting for it. A
   * permanent failure or a crash loop counts only after it has lasted for a grace period. Each call
   * starts or resets the timers of these grace periods.
   *
   * @param outcomes returns the result of waiting for a service, or null if that service is still
   *     pending
   */
  boolean isReached(
      View known, Function<ServiceId, @Nullable Convergence> outcomes, MonotonicTime now) {
    View view = Confinement.withNodes(known);
    boolean doomed = false;
    List<Service> pending = new ArrayList<>();
    for (ServiceId id : services) {
      Service service = view.service(id);
      Convergence outcome = outcomes.apply(id);
      if (service != null && outcome == null) {
        pending.add(service);
      }
      doomed |=
          outcome instanceof Convergence.JobFailed
              || (outcome instanceof Convergence.Paused paused
                  && paused.service().updateStatus() == null);
    }
    doomed |= embedded && pending.stream().anyMatch(service -> cannotStart(view, service));
    doomedSince = doomed ? Objects.requireNonNullElse(doomedSince, now) : null;
    List<Service> active =
        pending.stream().filter(service -> !waitsForOthers(view, service)).toList();
    boolean crashing =
        embedded
            && !active.isEmpty()
            && active.stream().allMatch(service -> crashes(view, service) > 0);
    crashingSince = crashing ? Objects.requireNonNullElse(crashingSince, now) : null;
    return (doomedSince != null && !now.isBefore(doomedSince.plus(GRACE)))
        || (crashingSince != null
            && !now.isBefore(crashingSince.plus(CRASH_GRACE))
            && active.stream()
                .anyMatch(
                    service -> crashes(view, service) >= MAX_CRASHES && !runs(view, service)));
  }

  private boolean cannotStart(View view, Service service) {
    if (view.tasksOf(service.id()).isEmpty() || service.updateStatus() != null) {
      return false;
    }
    return support(view, service) == ImageSupport.LACKS
        || !host.portProblems(service).isEmpty()
        || (support(view, service) == ImageSupport.REGISTERED
            && failures(view, service).stream()
                    .filter(task ->
                        task.status().reason() instanceof Reason.StartFailed
                            || task.status().reason() instanceof Reason.Image)
                    .count()
                >= (runs(view, service) ? 2 : 1));
  }

  private static ImageSupport support(View view, Service service) {
    List<Node> nodes = view.nodes();
    String image = ImageSupport.normalized(service.spec().task().container().image());
    return ImageSupport.best(nodes, _ -> true, image);
  }

  /**
   * Returns the highest number of task failures in any one slot of the service. The caller uses
   * this count to stop waiting for a stack whose tasks keep crashing.
   *
   * <p>Returns 0 for a job and for a service that has been updated. Also returns 0 for a service
   * that runs containers, unless it belongs to a {@code docker compose} project. Such containers
   * may be failing only until an external system is up. For a container of a test, only failed
   * starts count, because its restart policy may be its way to wait for another service.
   */
  private int crashes(View view, Service service) {
    if (service.updateStatus() != null
        || service.spec().mode().isJob()
        || !(ComposeProject.includes(service.spec())
            || support(view, service) == ImageSupport.REGISTERED)) {
      return 0;
    }
    Map<Object, Integer> bySlot = new HashMap<>();
    boolean mayExit =
        ComposeProject.isContainer(service.spec())
            && support(view, service) != ImageSupport.REGISTERED;
    failures(view, service).stream()
        .filter(task -> !mayExit || task.status().container() == null)
        .forEach(task -> bySlot.merge(task.slot(), 1, Integer::sum));
    return bySlot.values().stream().max(Integer::compare).orElse(0);
  }

  /**
   * Returns the tasks of the service's current spec that have failed since the caller began to wait
   * for the stack. Tasks that were killed, for example by fault injection, are excluded.
   */
  private List<Task> failures(View view, Service service) {
    return view.tasksOf(service.id()).stream()
        .filter(task -> TaskEnds.isOwnFailure(task) && task.meta().version() > firstRevision)
        .filter(task -> task.specVersion() == service.specVersion())
        .filter(task ->
            task.status().reason() instanceof Reason.Unhealthy
                || task.status().container() == null
                || !Objects.equals(task.status().container().exitCode(), KILLED))
        .toList();
  }

  private static boolean runs(View view, Service service) {
    return view.tasksOf(service.id()).stream()
        .anyMatch(task -> !task.state().isBefore(TaskState.STARTING) && !task.state().isTerminal());
  }

  private static boolean waitsForOthers(View view, Service service) {
    return !service.spec().task().dependsOn().isEmpty()
        && view.tasksOf(service.id()).stream()
            .allMatch(task -> task.desiredState() == TaskState.READY);
  }
}
