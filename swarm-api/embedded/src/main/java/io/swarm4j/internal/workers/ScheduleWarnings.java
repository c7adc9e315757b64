package io.swarm4j.internal.workers;

import io.swarm4j.Workers;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.model.internal.ScheduleDelay;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs on the leader that a schedule has fallen behind, or that a run does not end. This reconciler
 * writes nothing. It needs no timer, because every due time changes the job.
 */
public final class ScheduleWarnings implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(Workers.class);
  private static final Duration REPEAT_AFTER = Duration.ofMinutes(1);

  private final Map<ServiceId, Instant> lastWarnings = new HashMap<>();

  @Override
  public void begin(Control control, Transaction tx) {
    for (Service service : tx.services()) {
      if (service.job() != null) {
        tx.tasksOf(service.id()).stream()
            .filter(ScheduleDelay::isStuck)
            .forEach(task -> warnOfStuck(service, task));
      }
    }
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.after() instanceof Task task) {
        if (ScheduleDelay.isStuck(task)
            && !(change.before() instanceof Task before && ScheduleDelay.isStuck(before))) {
          Service service = tx.service(task.serviceId());
          if (service != null && service.job() != null) {
            warnOfStuck(service, task);
          }
        }
      } else if (change.latest() instanceof Service changed && changed.job() != null) {
        Service service = tx.service(changed.id());
        if (service == null) {
          lastWarnings.remove(changed.id());
        } else if (service.spec().effectiveJob().schedule() != null) {
          warnIfBehind(tx, service);
        }
      }
    }
  }

  private static void warnOfStuck(Service service, Task task) {
    LOG.warn("job {} is stuck: {}", service.qualifiedName(), ScheduleDelay.describe(service, task));
  }

  private void warnIfBehind(Transaction tx, Service service) {
    Instant now = tx.now();
    Instant last = lastWarnings.get(service.id());
    if (last != null && Duration.between(last, now).abs().compareTo(REPEAT_AFTER) < 0) {
      return;
    }
    ScheduleDelay delay = ScheduleDelay.of(service, tx.tasksOf(service.id()), now);
    if (!delay.cause().isEmpty()) {
      lastWarnings.put(service.id(), now);
      LOG.warn(
          "job {} is {} behind its schedule: {}",
          service.qualifiedName(),
          Durations.rounded(delay.lag()),
          delay.cause());
    }
  }

  @Override
  public void end() {
    lastWarnings.clear();
  }
}
