package io.swarm4j.internal.api;

import io.swarm4j.Controller;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.internal.Closeables;
import io.swarm4j.internal.Host;
import io.swarm4j.internal.Waiting;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A controller during one leadership of one manager: decides when it is called for which record. On
 * the loop of the watches, unless a method says otherwise.
 */
final class ControllerTerm {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerTerm.class);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);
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
  private final Set<ControllerCall> calls = ConcurrentHashMap.newKeySet();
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
            gap -> term.wakeAll(term.host.known()));
    term.wakeAll(view);
    return term;
  }

  /** Whether this is the present leadership of that manager. Any thread. */
  boolean isOf(@Nullable Manager manager) {
    return leader.equals(manager) && leadership != 0 && leader.leadership() == leadership;
  }

  /**
   * The fence, for use in a request. It holds only on the loop of the manager that leads in this
   * term, so a request that is forwarded, or that another leader runs, writes nothing.
   */
  private boolean mayWrite() {
    return !ended && leader.loop().isCurrent() && isOf(leader);
  }

  /** Any thread. */
  void end() {
    ended = true;
    Closeables.quietly(watch);
    calls.forEach(ControllerCall::cancel);
  }

  /** Any thread. */
  SortedMap<String, String> problems() {
    return new TreeMap<>(problems);
  }

  private void wakeAll(View view) {
    records.stored(view).forEach(record -> wake(record.name()));
  }

  private void changed(Commit commit) {
    for (Change change : commit.changes()) {
      StoreObject object = change.latest();
      wake(object);
      if (object instanceof Task task) {
        Service service = commit.after().service(task.serviceId());
        object = service == null ? task : service;
      }
      RecordId owner = object.meta().owner();
      if (owner != null) {
        wake(commit.after().record(owner));
      }
    }
  }

  private void wake(@Nullable StoreObject object) {
    if (object instanceof StoredRecord record && records.has(record)) {
      wake(record.name());
    }
  }

  private void wake(String name) {
    items.computeIfAbsent(name, Item::new).wake();
  }

  /** A record that is being reconciled, or waits for a timer. */
  private final class Item {
    private final String name;
    private @Nullable ControllerCall call;
    private @Nullable Timer timer;
    private boolean due;
    private Duration pause = FIRST_PAUSE;

    Item(String name) {
      this.name = name;
    }

    void wake() {
      if (call != null) {
        due |= call.hasBegun(); // one that has not will see the change
        return;
      }
      if (ended || !isOf(leader)) {
        return;
      }
      ControllerCall next = new ControllerCall(user, records.kind(), name, chance.nextLong());
      call = next;
      calls.add(next);
      due = false;
      after(SLOW, () -> reportSlow(next));
      next.start(controller, ControllerTerm.this::mayWrite)
          .whenComplete((again, failure) -> loop.execute(() -> finish(next, again, failure)));
    }

    private void finish(
        ControllerCall finished, @Nullable Duration again, @Nullable Throwable failure) {
      calls.remove(finished);
      call = null;
      cancelTimer();
      if (ended || !isOf(leader)) {
        return;
      }
      Duration delay = again;
      if (failure == null) {
        problems.remove(name);
        pause = FIRST_PAUSE;
      } else {
        delay = pause;
        Duration doubled = pause.multipliedBy(2);
        pause = doubled.compareTo(LONGEST_PAUSE) < 0 ? doubled : LONGEST_PAUSE;
        reportFailure(Waiting.cause(failure));
      }
      if (due) {
        wake();
      } else if (delay != null) {
        after(delay, this::wake);
      } else {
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
      }
    }
  }
}
