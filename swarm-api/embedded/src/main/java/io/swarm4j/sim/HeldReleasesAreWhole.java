package io.swarm4j.sim;

import io.swarm4j.model.Hold;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.orchestrator.internal.Updater;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the guarantees of a service update that waits for jobs, canary tasks or approval. While
 * the update waits, the tasks of the old spec must stay untouched, and the new spec may run only in
 * canary tasks. The update may proceed only after each job that it waits for has completed a run.
 * It must not start such a job twice.
 */
final class HeldReleasesAreWhole implements Invariant {
  /**
   * The label for a job that is started only by service updates which require it. The simulated
   * users never start such a job directly, so this invariant can require that every run belongs to
   * an update.
   */
  static final String RELEASES_ONLY = "run-by-releases-only";

  /**
   * The jobs that are allowed to start one more run, because an update of a service is waiting for
   * them to complete. Starting a run removes the job from this set.
   */
  private final Set<ServiceId> due = new HashSet<>();

  /**
   * The number of the last completed run of each job that has the label {@link #RELEASES_ONLY}.
   * Such a job runs only as a prerequisite of a service's update.
   */
  private final Map<ServiceId, Integer> completed = new HashMap<>();

  /**
   * The number of each job's latest run at the time when a service update began to wait for that
   * job. The outer key is the service that is being updated, and the inner key is the job.
   */
  private final Map<ServiceId, Map<ServiceId, Integer>> earlierRuns = new HashMap<>();

  @Override
  public String name() {
    return "a held release leaves the old one untouched, and its job runs once";
  }

  @Override
  public void check(Commit commit, Consumer<String> breach) {
    for (Change change : commit.changes()) {
      if (change.after() instanceof Service service && service.hold() != null) {
        noteHold(commit, (Service) change.before(), service, service.hold());
      }
    }
    for (Change change : commit.changes()) {
      if (change.after() instanceof Service job && isCounted(job)) {
        checkRuns((Service) change.before(), job, breach);
      }
    }
    for (Change change : commit.changes()) {
      if (change.after() instanceof Task task) {
        checkTask(commit, (Task) change.before(), task, breach);
      } else if (change.before() instanceof Service before
          && change.after() instanceof Service after
          && before.hold() != null
          && before.specVersion() == after.specVersion()
          && (after.hold() == null || !after.canarySlots().isEmpty())) {
        checkJobsHaveRun(commit.after(), after, breach);
      }
    }
  }

  private static boolean isCounted(@Nullable Service job) {
    return job != null && job.spec().labels().containsKey(RELEASES_ONLY);
  }

  private static int runs(@Nullable Service job) {
    return job == null || job.job() == null ? 0 : job.job().iteration();
  }

  private void noteHold(Commit commit, @Nullable Service before, Service service, Hold hold) {
    Hold earlier = before == null ? null : before.hold();
    boolean begins = before == null || earlier == null || !image(before).equals(image(service));
    if (begins) {
      earlierRuns.put(service.id(), new HashMap<>());
    }
    for (String name : service.spec().effectiveUpdate().before()) {
      Service job = commit.after().in(service.scope()).serviceNamed(name);
      if (job != null && isCounted(job)) {
        Map<ServiceId, Integer> runs =
            earlierRuns.computeIfAbsent(service.id(), _ -> new HashMap<>());
        boolean added = runs.putIfAbsent(job.id(), runs(commit.before().service(job.id()))) == null;
        boolean again =
            earlier != null
                && earlier.stage() == Hold.Stage.FAILED
                && hold.stage() != Hold.Stage.FAILED;
        // A policy that dropped the job after a failed run must run it when it names it again.
        boolean named =
            before != null
                && !before.spec().effectiveUpdate().before().contains(name)
                && completed.getOrDefault(job.id(), 0) <= runs.getOrDefault(job.id(), 0);
        if (added || again || named) {
          due.add(job.id());
        }
      }
    }
  }

  private static String image(Service service) {
    return service.spec().task().container().image();
  }

  private void checkRuns(@Nullable Service before, Service job, Consumer<String> breach) {
    if (before != null && before.specVersion() != job.specVersion()) {
      due.add(job.id());
    }
    if (runs(job) > runs(before) && (!due.remove(job.id()) || runs(job) > runs(before) + 1)) {
      breach.accept("job " + job.name() + " starts run " + runs(job) + " without a new release");
    }
    for (JobRun run : job.job() == null ? List.<JobRun>of() : job.job().runs()) {
      if (run.state() == JobRun.State.COMPLETED) {
        completed.merge(job.id(), run.iteration(), Math::max);
      }
    }
  }

  private void checkJobsHaveRun(State state, Service service, Consumer<String> breach) {
    Map<ServiceId, Integer> earlier = earlierRuns.getOrDefault(service.id(), Map.of());
    for (String name : service.spec().effectiveUpdate().before()) {
      Service job = state.in(service.scope()).serviceNamed(name);
      if (job != null
          && completed.getOrDefault(job.id(), 0) <= earlier.getOrDefault(job.id(), -1)) {
        breach.accept(
            "the release of "
                + service.name()
                + " starts before a run of "
                + name
                + " has completed");
      }
    }
  }

  private static void checkTask(
      Commit commit, @Nullable Task before, Task task, Consumer<String> breach) {
    Service was = commit.before().service(task.serviceId());
    Service service = commit.after().service(task.serviceId());
    Hold hold = service == null ? null : service.hold();
    if (was == null
        || service == null
        || hold == null
        || was.hold() == null
        || was.hold().stableVersion() != hold.stableVersion()
        || service.isCanary(task)) {
      return;
    }
    String name = commit.after().nameOf(task);
    if (before == null && task.isDesiredAlive() && task.specVersion() != hold.stableVersion()) {
      breach.accept(
          "task "
              + name
              + " was created with spec version "
              + task.specVersion()
              + " instead of the stable version while a release is held");
    } else if (before != null
        && before.isDesiredAlive()
        && Updater.REPLACED.equals(task.status().reason())
        && task.specVersion() == hold.stableVersion()
        && commit.after().tasksIn(service.id(), task.slot()).stream()
            .noneMatch(Task::isDesiredAlive)) {
      breach.accept(
          "task " + name + " of the stable release was replaced while the new release is held");
    }
  }

  /**
   * Checks that only canary tasks run a service's new spec while the update waits for jobs,
   * canaries or approval.
   */
  @Override
  public void check(State state, Consumer<String> breach) {
    for (Service service : state.services()) {
      Hold hold = service.hold();
      if (hold == null) {
        continue;
      }
      for (Task task : state.tasksOf(service.id())) {
        if (task.isDesiredAlive()
            && task.specVersion() >= hold.version()
            && !service.isCanary(task)) {
          breach.accept(
              "task " + state.nameOf(task) + " runs a held release outside the canary slots");
        }
      }
    }
  }
}
