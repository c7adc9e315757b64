package io.swarm4j.sim;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Checks the guarantees of the Java API in a simulation. It compares what the simulated clients in
 * {@link ScenarioClients} observe with what the swarm has committed.
 */
public final class CallInvariants {
  public static final String AT_MOST_ONCE = "a call or run starts one run at most";
  public static final String IN_ORDER = "calls start in the order of their arrival";
  public static final String OWNERS = "a transaction with an owner takes effect whole";
  public static final String HOOKS = "a verdict holds in the state that commits";
  public static final String CANCELLED = "a cancelled write is not sent again";
  public static final String CURRENT_WATCH = "a watch begins with every confirmed write";
  public static final String REMOVALS = "a watch reports each removal";
  public static final String COMPLETE_WATCH = "a watch reaches the current state";
  public static final String SCHEDULES = "one wrong clock makes no run early or double";
  public static final String FAILURES = "a call fails only with a documented error";

  /**
   * The maximum time by which a scheduled run may start before its due time without counting as
   * early. This allows for small differences between clocks.
   */
  private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(1);

  private final BiConsumer<String, String> breach;
  private final Map<String, Integer> runs = new HashMap<>();
  private final Set<Instant> dues = new HashSet<>();
  private final ArrayDeque<String> inOrder = new ArrayDeque<>();
  private final Set<String> cancelled = new HashSet<>();

  // These two maps are keyed by the value of an 'order' record. Each write stores a unique value,
  // so the value identifies the write.
  private final Map<String, Instant> orderCreatedAt = new HashMap<>();
  private final Map<String, Long> orderReplacedIn = new HashMap<>();

  private final Set<Watch> watches = new LinkedHashSet<>();
  private long revision;

  CallInvariants(BiConsumer<String, String> breach) {
    this.breach = breach;
  }

  void committed(Commit commit) {
    revision = commit.revision();
    for (Change change : commit.changes()) {
      if (change.after() instanceof Service job
          && job.job() != null
          && !job.name().equals(SimulatedCallers.QUEUED_JOB)) {
        int last =
            change.before() instanceof Service was && was.job() != null ? was.job().iteration() : 0;
        job.job().runs().stream()
            .filter(run -> run.iteration() > last && run.state() != JobRun.State.SKIPPED)
            .sorted(Comparator.comparingInt(JobRun::iteration))
            .forEach(run -> started(run, commit.at()));
      }
      if (change.before() instanceof StoredRecord old && old.kind().equals(ScenarioClients.ORDER)) {
        orderReplacedIn.put(text(old), revision);
      }
      if (change.after() instanceof StoredRecord record) {
        stored(record, commit.after());
      }
    }
  }

  private void started(JobRun run, Instant now) {
    Instant due = run.due();
    if (due != null) {
      if (due.isAfter(now.plus(CLOCK_TOLERANCE)) || !dues.add(due)) {
        breach.accept(SCHEDULES, "a run that is due at " + due + " starts at " + now);
      }
      return;
    }
    String id = String.valueOf(run.parameters().get("id"));
    Integer earlier = runs.put(id, run.iteration());
    if (earlier != null) {
      breach.accept(
          AT_MOST_ONCE, "request " + id + " has the runs " + earlier + " and " + run.iteration());
    }
    if (inOrder.contains(id) && !id.equals(inOrder.peek())) {
      breach.accept(IN_ORDER, "call " + id + " starts before call " + inOrder.peek());
    }
    inOrder.remove(id);
  }

  private void stored(StoredRecord record, View state) {
    switch (record.kind()) {
      case ScenarioClients.ORDER -> orderCreatedAt.put(text(record), record.meta().createdAt());
      case ScenarioClients.CHARGE -> {
        if (state.record(RecordId.of(Scope.DEFAULT, ScenarioClients.LINE, record.name())) == null) {
          breach.accept(OWNERS, "charge " + record.name() + " is stored without its line");
        }
      }
      case ScenarioClients.CLAIM -> {
        if (ScenarioClients.holders(state, text(record)) > 1) {
          breach.accept(HOOKS, "two records claim " + text(record));
        }
      }
      case ScenarioClients.CURSOR -> {
        if (cancelled.contains(record.name())) {
          breach.accept(CANCELLED, "write " + record.name() + " is stored after its cancellation");
        }
      }
      default -> {}
    }
  }

  static String text(StoredRecord record) {
    return new String(record.value().bytes(), StandardCharsets.UTF_8);
  }

  void calledInOrder(String id) {
    inOrder.add(id);
  }

  void cancelled(String id) {
    cancelled.add(id);
  }

  /**
   * Checks that a job run was committed for the request with this id, which the API has just
   * reported as successful.
   */
  void confirmed(String id) {
    if (!runs.containsKey(id)) {
      breach.accept(AT_MOST_ONCE, "request " + id + " was confirmed without a run");
    }
  }

  void failed(String id, Throwable failure) {
    boolean documented =
        failure instanceof UnavailableException
            || failure instanceof ConflictException
            || failure instanceof NotFoundException
            || failure instanceof PermissionDeniedException;
    if (!documented) {
      breach.accept(FAILURES, "request " + id + " has failed with " + failure);
    }
  }

  void atRest(View view) {
    Map<String, String> orders = new HashMap<>();
    view.records(ScenarioClients.ORDER).forEach(order -> orders.put(order.name(), text(order)));
    watches.stream()
        .filter(watch -> !watch.orders.equals(orders))
        .forEach(watch ->
            breach.accept(COMPLETE_WATCH, "a watch shows " + watch.orders + ", not " + orders));
    if (!inOrder.isEmpty()) {
      breach.accept(IN_ORDER, "the calls " + inOrder + " have not started");
    }
  }

  /**
   * Creates the listener for a watch on the {@code order} records. The listener assumes that the
   * watch starts at the current revision.
   */
  Watch newWatch() {
    Watch watch = new Watch();
    watches.add(watch);
    return watch;
  }

  /**
   * A listener that checks the notifications of one watch on the {@code order} records. The watch
   * must not report a value that was replaced before the watch began, and must not skip a removal.
   */
  final class Watch implements BiConsumer<String, Optional<String>> {
    private final long began = revision;
    private final Map<String, String> orders = new HashMap<>();

    @Override
    public void accept(String name, Optional<String> value) {
      String now = value.orElse(null);
      String before = now == null ? orders.remove(name) : orders.put(name, now);
      if (now != null && orderReplacedIn.getOrDefault(now, Long.MAX_VALUE) <= began) {
        breach.accept(
            CURRENT_WATCH, "a watch from revision " + began + " reports the earlier order " + now);
      }
      if (now != null
          && before != null
          && !Objects.equals(orderCreatedAt.get(before), orderCreatedAt.get(now))) {
        breach.accept(
            REMOVALS, "a watch reports order " + now + " without the removal of " + before);
      }
    }

    void end() {
      watches.remove(this);
    }
  }
}
