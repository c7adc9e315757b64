package io.swarm4j.sim;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the guarantees of declared workers against the tasks that actually run in a simulated
 * cluster. Declared workers are the singletons, shards and scheduled jobs that an application
 * declares in code.
 *
 * <p>Each singleton and shard must have one active task at a time, and must not stay without a task
 * for long. Its successive tasks must have increasing fencing tokens. Each scheduled run of a job
 * must happen exactly once.
 */
final class DeclaredWorkerInvariants {
  private static final String ONE_HOLDER = "a resource never sees two holders at work";
  private static final String EACH_RUN_ONCE = "no scheduled run is lost or doubled";
  private static final String PAUSE_HOLDS = "a paused worker starts nothing";
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /**
   * How long a node may take, after it resumes from a pause, to notice that its lease has expired.
   * The lease is the node's permission to run a singleton, shard or job.
   */
  private static final Duration NOTICE = Duration.ofMillis(500);

  /** The time after the last fault by which a swarm with a leader must have filled all slots. */
  private static final Duration RECOVERY = Duration.ofSeconds(20);

  private final SimulatedCluster cluster;
  private final Map<TaskId, Holder> holders = new HashMap<>();
  private final Map<Resource, Long> tokens = new HashMap<>();
  private final Map<String, Instant> resumed = new HashMap<>();
  private final TreeMap<Instant, JobRun> runs = new TreeMap<>();

  /** The periods in which the schedule was paused, each from its start to its end. */
  private final TreeMap<Instant, Instant> pauses = new TreeMap<>();

  private boolean schedulePaused;
  private Instant scheduleResumed = Instant.MIN;
  private Instant disturbed;
  private List<String> running = List.of();

  /**
   * Identifies a slot that must never run two tasks at once. It uses the service's name instead of
   * its id, so it stays the same when the service is removed and created again.
   */
  private record Resource(String service, SlotKey slot) {}

  private record Holder(Resource resource, ServiceId service, long token) {}

  DeclaredWorkerInvariants(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.disturbed = cluster.time().now();
    cluster.network().onChange(this::disturbed);
    cluster.users().schedule(POLL_INTERVAL, this::check);
  }

  void disturbed() {
    disturbed = cluster.time().now();
  }

  void resumed(String machine) {
    resumed.put(machine, cluster.time().now());
  }

  void committed(Commit commit) {
    if (cluster.options().parts() instanceof SimulatedApplication application) {
      commit.after().services().stream()
          .filter(service -> !service.isRemoved() && WorkerLabels.isWorker(service.spec()))
          .forEach(worker ->
              checkPause(
                  commit.after(), worker, application.isPaused(commit.after(), worker.name())));
    }
    for (Change change : commit.changes()) {
      if (change.before() instanceof Service before
          && change.after() instanceof Service after
          && WorkerLabels.isPaused(before.spec())) {
        followPause(before, after);
      }
      if (change.after() instanceof Task task && !holders.containsKey(task.id())) {
        Service service = commit.after().service(task.serviceId());
        if (service != null) {
          Resource resource = new Resource(service.name(), task.slot());
          holders.put(task.id(), new Holder(resource, service.id(), task.generation()));
        }
      } else if (change.after() instanceof Service service && service.job() != null) {
        service.job().runs().forEach(this::note);
      }
    }
  }

  private void note(JobRun run) {
    Instant due = run.due();
    if (due == null) {
      return;
    }
    JobRun known = runs.put(due, run);
    if (known != null && known.iteration() != run.iteration()) {
      breach(
          EACH_RUN_ONCE,
          "runs "
              + known.iteration()
              + " and "
              + run.iteration()
              + " were both started for "
              + due);
    }
    if (!run.isActive() && run.state() != JobRun.State.COMPLETED) {
      breach(
          EACH_RUN_ONCE,
          "the run that was due at " + due + " is " + run.state() + ": " + run.message());
    }
    Instant before = runs.lowerKey(due);
    Duration period = SimulatedApplication.JOB_PERIOD;
    if (before != null
        && !Stream.iterate(before.plus(period), due::isAfter, time -> time.plus(period))
            .allMatch(this::wasPaused)) {
      breach(
          EACH_RUN_ONCE,
          "a run is missing between the runs that were due at " + before + " and " + due);
    }
  }

  /**
   * Checks a task that is starting. Its fencing token must not be lower than the previous token of
   * its slot, and no other task of the slot may be active.
   */
  void starting(String machine, TaskId task) {
    Holder holder = holders.get(task);
    if (holder == null || cluster.machine(machine).paused) {
      return;
    }
    Long highest = tokens.put(holder.resource(), holder.token());
    if (highest != null && highest > holder.token()) {
      breach(ONE_HOLDER, holder + " starts on " + machine + " after token " + highest);
    }
    Holder other = working(task).get(holder.resource());
    if (other != null) {
      breach(
          ONE_HOLDER, holder + " starts on " + machine + " while " + other + " is still running");
    }
  }

  /**
   * Returns the task that is running in each slot, and reports a violation if two tasks are running
   * in the same slot. Tasks on machines that are paused or have just resumed are ignored.
   *
   * @param except a task to ignore, or null
   */
  private Map<Resource, Holder> working(@Nullable TaskId except) {
    Map<Resource, Holder> found = new HashMap<>();
    Instant noticed = cluster.time().now().minus(NOTICE);
    for (String machine : cluster.machines()) {
      if (cluster.machine(machine).paused
          || resumed.getOrDefault(machine, Instant.MIN).isAfter(noticed)) {
        // Ignores the tasks of a machine that is paused or has just resumed, because the machine
        // cannot know yet that their leases have expired. Such a task may overlap with its
        // replacement, and only its outdated fencing token keeps it from writing.
        continue;
      }
      for (TaskId task : cluster.runtime(machine).runningTasks()) {
        Holder holder = task.equals(except) ? null : holders.get(task);
        Holder other = holder == null ? null : found.put(holder.resource(), holder);
        if (other != null) {
          breach(ONE_HOLDER, holder + " runs on " + machine + " at the same time as " + other);
        }
      }
    }
    return found;
  }

  private void check() {
    cluster.users().schedule(POLL_INTERVAL, this::check);
    Map<Resource, Holder> working = working(null);
    List<String> up = cluster.running();
    if (cluster.leader() == null || !up.equals(running)) {
      running = up;
      disturbed();
    }
    if (disturbed.plus(RECOVERY).isBefore(cluster.time().now())) {
      cluster.view().services().forEach(service -> requireFilled(service, working));
    }
  }

  private void requireFilled(Service service, Map<Resource, Holder> working) {
    if (!service.isRemoved()
        && service.spec().mode() instanceof ServiceMode.Replicated mode
        && canRun(service)) {
      long filled = working.values().stream().filter(h -> h.service().equals(service.id())).count();
      if (filled < mode.replicas() - 1 || (filled < mode.replicas() && !isMoving(service))) {
        breach(
            "no shard stays without a worker",
            "service "
                + service.name()
                + " has only "
                + filled
                + " of "
                + mode.replicas()
                + " tasks running");
      }
    }
  }

  /**
   * Returns whether any task of the service changed within the last {@link #POLL_INTERVAL}. If so,
   * the invariant tolerates one missing worker, because an update or a rebalancing may have just
   * stopped that worker's task.
   */
  private boolean isMoving(Service service) {
    Instant recently = cluster.time().now().minus(POLL_INTERVAL);
    return cluster.view().tasksOf(service.id()).stream()
        .anyMatch(task -> task.meta().updatedAt().isAfter(recently));
  }

  private boolean canRun(Service service) {
    View view = cluster.view();
    return view.nodes().stream()
        .filter(node -> node.isSchedulable())
        .map(node -> node.description().images())
        .anyMatch(images -> has(images, service.spec().task().container().image()));
  }

  private static boolean has(NodeDescription.@Nullable Images images, String image) {
    return images != null && images.registered().stream().anyMatch(each -> each.endsWith(image));
  }

  /**
   * Returns the scheduled runs that are overdue or unfinished, as descriptions. Returns an empty
   * list if the schedule is up to date.
   */
  List<String> problems() {
    List<String> found = new ArrayList<>();
    if (cluster.options().parts() instanceof SimulatedApplication) {
      Instant recent = cluster.time().now().minus(SimulatedApplication.JOB_PERIOD.multipliedBy(2));
      if (!schedulePaused
          && scheduleResumed.isBefore(recent)
          && (runs.isEmpty() || runs.lastKey().isBefore(recent))) {
        found.add("the scheduled job has had no run in the last two periods");
      }
      runs.headMap(recent).values().stream()
          .filter(JobRun::isActive)
          .forEach(run -> found.add("the run that was due at " + run.due() + " has not finished"));
    }
    return found;
  }

  private void checkPause(View view, Service worker, boolean paused) {
    if (paused != WorkerLabels.isPaused(worker.spec())) {
      breach(
          PAUSE_HOLDS, "worker " + worker.name() + " should be " + (paused ? "paused" : "resumed"));
    } else if (worker.spec().mode().isJob()) {
      schedulePaused = paused;
    } else if (paused && view.tasksOf(worker.id()).stream().anyMatch(Task::isDesiredAlive)) {
      breach(PAUSE_HOLDS, "worker " + worker.name() + " keeps a task");
    }
  }

  private void followPause(Service paused, Service next) {
    JobStatus before = paused.job();
    JobStatus after = next.job();
    if (WorkerLabels.isPaused(next.spec())) {
      if (before != null && after != null && after.iteration() != before.iteration()) {
        breach(PAUSE_HOLDS, "worker " + next.name() + " has started run " + after.iteration());
      }
      return;
    }
    disturbed();
    if (before != null && after != null) {
      scheduleResumed = cluster.time().now();
      if (before.scheduledUpTo() != null && after.scheduledUpTo() != null) {
        pauses.put(before.scheduledUpTo(), after.scheduledUpTo());
      }
    }
  }

  private boolean wasPaused(Instant due) {
    Map.Entry<Instant, Instant> pause = pauses.lowerEntry(due);
    return pause != null && !due.isAfter(pause.getValue());
  }

  private void breach(String invariant, String text) {
    cluster.supervision().breach(invariant, text);
  }
}
