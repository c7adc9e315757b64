package io.swarm4j.sim;

import io.swarm4j.agent.internal.ImageNames;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.store.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * Plays the user at the end of a simulation, for services that cannot converge without help. It
 * resumes paused roll-outs, and gives a working image to services whose tasks always exit or fail
 * to prepare. Every such service must converge afterwards.
 */
final class UserIntervention {
  /** An image whose tasks start at once and run forever. */
  private static final String WORKING_IMAGE = "mended:1";

  private UserIntervention() {}

  static boolean isNeeded(SimulatedCluster cluster) {
    return cluster.view().services().stream()
        .anyMatch(service -> needsIntervention(cluster, service));
  }

  static void intervene(SimulatedCluster cluster) {
    for (Service service : cluster.view().services()) {
      if (needsIntervention(cluster, service)) {
        UnaryOperator<ServiceSpec> change =
            cannotKeepRunning(cluster, service)
                ? Scenarios.image(WORKING_IMAGE)
                : UnaryOperator.identity();
        if (service.spec().effectiveUpdate().holdsReleases() || !service.scope().isEmpty()) {
          cluster.submit(tx -> release(tx.in(service.scope()), service.id(), change));
        } else {
          Users.update(cluster, service.name(), change);
        }
      }
    }
  }

  /**
   * Applies a change to a service's spec, and makes sure that the change rolls out. The service's
   * update policy may require jobs to succeed first, or may require approval. This method therefore
   * gives those jobs a working image, and promotes the update if it is waiting.
   */
  private static Service release(Transaction tx, ServiceId id, UnaryOperator<ServiceSpec> change) {
    Service service = Objects.requireNonNull(tx.service(id));
    for (String name : service.spec().effectiveUpdate().before()) {
      Service job = tx.serviceNamed(name);
      if (job != null) {
        ServiceWrites.update(tx, job, job.spec().withImage(ReleasesStory.JOB + ":0"));
      }
    }
    Service changed = ServiceWrites.update(tx, service, change.apply(service.spec()));
    return changed.hold() == null ? changed : ServiceWrites.promote(tx, changed);
  }

  /**
   * Returns the reasons why the simulated swarm has not reached its desired state, or an empty list
   * if it has. The reasons include services that are paused or cannot keep their tasks running, and
   * therefore need a user's intervention.
   */
  static List<String> problems(SimulatedCluster cluster) {
    List<String> problems = new ArrayList<>(Settled.problems(cluster));
    for (Service service : cluster.view().services()) {
      if (needsIntervention(cluster, service)) {
        problems.add(
            "service "
                + service.name()
                + " is still paused or cannot keep its tasks running; its update status is "
                + service.updateStatus());
      }
    }
    return problems;
  }

  private static boolean needsIntervention(SimulatedCluster cluster, Service service) {
    return !service.spec().mode().isJob()
        && !service.isRemoved()
        && (ServiceWrites.isPaused(service) || cannotKeepRunning(cluster, service));
  }

  private static boolean cannotKeepRunning(SimulatedCluster cluster, Service service) {
    String image = ImageNames.repository(service.spec().task().container().image());
    SimulatedImage behaviour = cluster.options().images().get(image);
    return behaviour != null && (behaviour.exitAfter() != null || behaviour.prepareFailure() == 1);
  }
}
