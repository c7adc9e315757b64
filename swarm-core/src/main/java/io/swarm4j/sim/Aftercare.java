package io.swarm4j.sim;

import io.swarm4j.agent.ImageNames;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.orchestrator.ServiceWrites;
import io.swarm4j.store.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * What users do for services that wait for them: a roll-out that is paused is resumed, and a
 * release whose tasks do not stay gets a successor. Any of that must bring the service back.
 */
final class Aftercare {
  /** One that runs for ever. */
  private static final String MENDED = "mended:1";

  private Aftercare() {}

  static boolean isNeeded(SimulatedCluster cluster) {
    return cluster.view().services().stream().anyMatch(service -> waits(cluster, service));
  }

  static void give(SimulatedCluster cluster) {
    for (Service service : cluster.view().services()) {
      if (waits(cluster, service)) {
        UnaryOperator<ServiceSpec> change =
            canNotStay(cluster, service) ? Scenarios.image(MENDED) : UnaryOperator.identity();
        if (service.spec().effectiveUpdate().holdsReleases() || !service.scope().isEmpty()) {
          cluster.submit(tx -> release(tx.in(service.scope()), service.id(), change));
        } else {
          Users.update(cluster, service.name(), change);
        }
      }
    }
  }

  /** A release that is held needs jobs that can complete, and its promotion. */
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

  /** What is still on its way, where no service may wait for its users any more. */
  static List<String> problems(SimulatedCluster cluster) {
    List<String> problems = new ArrayList<>(Settled.problems(cluster));
    for (Service service : cluster.view().services()) {
      if (waits(cluster, service)) {
        problems.add("service " + service.name() + " still waits: " + service.updateStatus());
      }
    }
    return problems;
  }

  private static boolean waits(SimulatedCluster cluster, Service service) {
    return !service.spec().mode().isJob()
        && !service.isRemoved()
        && (ServiceWrites.isPaused(service) || canNotStay(cluster, service));
  }

  private static boolean canNotStay(SimulatedCluster cluster, Service service) {
    String image = ImageNames.repository(service.spec().task().container().image());
    SimulatedImage behaviour = cluster.options().images().get(image);
    return behaviour != null && (behaviour.exitAfter() != null || behaviour.prepareFailure() == 1);
  }
}
