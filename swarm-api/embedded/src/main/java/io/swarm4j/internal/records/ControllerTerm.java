package io.swarm4j.internal.records;

import io.swarm4j.Controller;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.internal.host.EndlessWatch;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.records.ControllerFeedback.Cause;
import io.swarm4j.internal.records.ControllerFeedback.Effect;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Backoff;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.time.internal.OpenOperations;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the calls of a user's controller during one leadership term of one manager. A
 * controller is application code that reacts to changes of stored records.
 *
 * <p>This class watches the state, and calls the controller for a record whenever the record or an
 * object that it owns changes. Each record has at most one call in progress, and changes during
 * that call are coalesced into a single further call. Failed calls are retried with exponential
 * backoff. None of this state is persisted, so a new term begins by calling the controller for
 * every record.
 *
 * <p>The state is confined to the watch loop, except where a method says otherwise.
 */
final class ControllerTerm {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerTerm.class);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration MAX_PAUSE = Duration.ofMinutes(1);
  private static final Duration SLOW = Duration.ofSeconds(30);

  private final Host user;
  private final Host host;
  private final RecordsApi<?> records;
  private final Controller controller;
  private final Manager leader;
  private final long leadership;
  private final Loop loop;
  private final Chance chance;
  private final Map<String, Item> items = new HashMap<>();
  private final OpenOperations<ControllerCall> calls = new OpenOperations<>();
  private final Map<String, String> problems = new ConcurrentHashMap<>();
  private volatile AutoCloseable watch = () -> {};
  private volatile boolean ended;

  private ControllerTerm(Host user, RecordsApi<?> records, Controller controller, Manager leader) {
    this.user = user;
    this.host = Draft.hostFor(user);
    this.records = records;
    this.controller = controller;
    this.leader = leader;
    this.leadership = leader.leadership();
    this.loop = host.watches().loop();
    this.chance = host.options().time().newChance();
  }

  static ControllerTerm begin(
      Host user, RecordsApi<?> records, Controller controller, Manager leader) {
    ControllerTerm term = new ControllerTerm(user, records, controller, leader);
    View view = term.host.known();
    term.watch =
        EndlessWatch.begin(
            term.host.state(),
            term.loop,
            view.revision(),
            term::changed,
            _ -> term.wakeAll(term.host.known()));
    term.wakeAll(view);
    return term;
  }

  /**
   * Returns whether this term is the current leadership term of the given manager. May be called on
   * any thread.
   */
  boolean isOf(@Nullable Manager manager) {
    return leader.equals(manager) && leadership != 0 && leader.leadership() == leadership;
  }

  /**
   * Returns whether a request from the controller may commit its writes. This is true only while
   * this leadership term lasts, and only on the leader's event loop. A request therefore writes
   * nothing if it is forwarded to another manager or runs under a later leader.
   */
  private boolean mayWrite() {
    return !ended && leader.loop().isCurrent() && isOf(leader);
  }

  /**
   * Stops watching the state and interrupts all running controller calls. May be called on any
   * thread.
   */
  void end() {
    ended = true;
    Closeables.quietly(watch);
    calls.forEach(ControllerCall::cancel);
  }

  /**
   * Returns a description of each current problem with the user's controller, keyed by the name of
   * the stored record that the controller was called for. A record is listed if its calls fail, are
   * slow or are throttled. May be called on any thread.
   */
  SortedMap<String, String> problems() {
    return new TreeMap<>(problems);
  }

  private void wakeAll(View view) {
    records.stored(view).forEach(record -> item(record.name()).wake(Cause.OTHER_CHANGE));
  }

  private void changed(Commit commit) {
    for (Change change : commit.changes()) {
      StoreObject object = change.latest();
      boolean ofRecord = object instanceof StoredRecord;
      changed(object, commit.revision(), ofRecord);
      if (object instanceof Task task) {
        Service service = commit.after().service(task.serviceId());
        object = service == null ? task : service;
      }
      RecordId owner = object.meta().owner();
      if (owner != null) {
        changed(commit.after().record(owner), commit.revision(), ofRecord);
      }
    }
  }

  private void changed(@Nullable StoreObject object, long revision, boolean ofRecord) {
    if (object instanceof StoredRecord record && records.has(record)) {
      item(record.name()).changed(revision, ofRecord);
    }
  }

  private Item item(String name) {
    return items.computeIfAbsent(name, Item::new);
  }

  /**
   * Tracks when the controller must next be called for one record. An instance exists only while a
   * controller call or a timer is pending for that record.
   */
  private final class Item {
    private final String name;
    private @Nullable ControllerCall call;
    private @Nullable Timer timer;
    private boolean due;
    private final Backoff backoff = Backoff.doubling(FIRST_PAUSE, MAX_PAUSE);
    private Cause cause = Cause.ITSELF;
    private long ownRevision;
    private ControllerFeedback feedback = new ControllerFeedback();
    private @Nullable Timer calm;
    private boolean slowedDown;

    Item(String name) {
      this.name = name;
    }

    /**
     * Schedules a call of the controller, because the record that it reconciles or an object that
     * the record owns has changed.
     *
     * <p>Calls that the controller triggers through its own writes are counted, to detect an
     * endless loop. The count is reset if another writer has changed the record.
     */
    void changed(long revision, boolean ofRecord) {
      boolean own = revision == ownRevision || (call != null && revision == call.revision());
      if (ofRecord && !own) {
        endLoop();
      }
      wake(own ? Cause.ITSELF : Cause.OTHER_CHANGE);
    }

    void wake(Cause why) {
      cause = why.compareTo(cause) > 0 ? why : cause;
      if (slowedDown) {
        due = true;
        return;
      }
      if (call != null) {
        // Requests another controller call only if the current one has begun. Otherwise, the
        // current call will still see the record's latest state.
        due |= call.hasBegun();
        return;
      }
      if (ended || !isOf(leader)) {
        return;
      }
      ControllerCall next = new ControllerCall(user, records.kind(), name, chance.nextLong());
      call = next;
      calls.add(next);
      due = false;
      Cause causeOfNext = cause;
      cause = Cause.ITSELF;
      after(SLOW, () -> reportSlow(next));
      next.start(controller, ControllerTerm.this::mayWrite)
          .whenComplete(
              (again, failure) -> loop.execute(() -> finish(next, causeOfNext, again, failure)));
    }

    private void finish(
        ControllerCall finished, Cause why, @Nullable Duration again, @Nullable Throwable failure) {
      calls.remove(finished);
      call = null;
      cancelTimer();
      if (ended || !isOf(leader)) {
        return;
      }
      Duration delay = again;
      if (failure == null) {
        backoff.reset();
        if (finished.revision() != 0) {
          ownRevision = finished.revision();
        }
        if (isSlowedDown(why, finished.effect())) {
          after(feedback.pause(), () -> proceed(again));
          return;
        } else if (feedback.pause().isZero()) {
          problems.remove(name);
        }
      } else {
        delay = backoff.next();
        reportFailure(Failures.cause(failure));
      }
      proceed(delay);
    }

    private void proceed(@Nullable Duration delay) {
      slowedDown = false;
      cancelTimer();
      if (due) {
        wake(Cause.ITSELF);
      } else if (delay != null) {
        after(delay, () -> wake(delay.isZero() ? Cause.ITSELF : Cause.TIMER));
      } else {
        forgetIfIdle();
      }
    }

    private boolean isSlowedDown(Cause why, Effect effect) {
      if (effect == Effect.NONE) {
        return false;
      }
      boolean loops = feedback.continues(why, effect);
      if (loops
          // Also starts the timer without a feedback loop, unless it is already running. A pending
          // timer keeps this item from being discarded before the watch delivers the controller's
          // own writes, which the item must recognize.
          || calm == null) {
        Objects.requireNonNullElse(calm, Timer.NONE).cancel();
        calm =
            loop.schedule(
                feedback.pause().plus(ControllerFeedback.QUIET_PERIOD),
                () -> {
                  endLoop();
                  forgetIfIdle();
                });
      }
      slowedDown = loops && !feedback.pause().isZero();
      if (slowedDown && !feedback.problem().equals(problems.put(name, feedback.problem()))) {
        LOG.warn("kind={} record={}: {}", records.kind(), name, feedback.problem());
      }
      return slowedDown;
    }

    private void endLoop() {
      Objects.requireNonNullElse(calm, Timer.NONE).cancel();
      calm = null;
      problems.remove(name, feedback.problem());
      feedback = new ControllerFeedback();
      slowedDown = false;
    }

    private void forgetIfIdle() {
      if (call == null && timer == null && calm == null) {
        items.remove(name);
      }
    }

    private void reportFailure(Throwable failure) {
      String text = failure.toString();
      if (!text.equals(problems.put(name, text))) {
        LOG.warn(
            "kind={} record={}: the controller failed, and will be called again",
            records.kind(),
            name,
            failure);
      }
    }

    private void reportSlow(ControllerCall slow) {
      if (!ended) {
        String text = "the controller has not returned within " + SLOW.toSeconds() + " s";
        problems.put(name, text);
        LOG.warn(
            "kind={} record={}: {}; this record waits for it, the others do not",
            records.kind(),
            name,
            text,
            slow.where());
      }
    }

    private void after(Duration delay, Runnable next) {
      cancelTimer();
      timer = loop.schedule(delay, next);
    }

    private void cancelTimer() {
      if (timer != null) {
        timer.cancel();
        timer = null;
      }
    }
  }
}
