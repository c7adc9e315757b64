package io.swarm4j.internal.history;

import io.swarm4j.History;
import io.swarm4j.HistoryDifference;
import io.swarm4j.HistoryEntry;
import io.swarm4j.model.Id;
import io.swarm4j.model.Node;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.store.Change;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Rewind;
import io.swarm4j.store.internal.StoredHistory;
import io.swarm4j.store.internal.history.Step;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Implements {@link History}. The swarm's state includes a record of its recent commits, and this
 * class reconstructs earlier states by undoing these commits, newest first.
 */
public record HistoryApi(Present host, ServiceEntries services) implements History {

  /** Supplies the current state, whose history is read. */
  @FunctionalInterface
  public interface Present {
    View view();
  }

  /** Decides when the backward search through the history can stop. */
  @FunctionalInterface
  private interface End {
    /**
     * Returns whether the search through the history can stop. The search goes backward in time by
     * undoing one commit after another.
     *
     * @param next the commit that would be undone next
     * @param past the state immediately after that commit
     * @param any whether the search has found any entry so far
     */
    boolean isReached(Step next, Rewind past, boolean any);
  }

  @Override
  public List<HistoryEntry> ofService(String service) {
    List<HistoryEntry> known = services.find(host.view(), service);
    return known != null && !known.isEmpty()
        ? known
        : found("service", Service.class, service, View::services, (_, each) -> each.name());
  }

  @Override
  public List<HistoryEntry> ofTask(String task) {
    return found("task", Task.class, task, View::tasks, View::nameOf);
  }

  @Override
  public List<HistoryEntry> ofNode(String node) {
    return found("node", Node.class, node, View::nodes, (_, each) -> each.hostname());
  }

  private <T extends StoreObject> List<HistoryEntry> found(
      String kind,
      Class<T> type,
      String key,
      Function<View, List<T>> present,
      BiFunction<View, T, String> name) {
    View view = host.view();
    List<HistoryEntry> entries =
        read(
            view,
            Instant.MAX,
            (_, _, _) -> false,
            (object, words) -> type.isInstance(object) && isMeant(object, words.name(object), key));
    if (entries.isEmpty()
        && present.apply(view).stream()
            .noneMatch(each -> isMeant(each, name.apply(view, each), key))) {
      throw new NotFoundException("the history knows of no " + kind + " " + key);
    }
    return entries;
  }

  private static boolean isMeant(StoreObject object, String name, String key) {
    return name.equalsIgnoreCase(key)
        || (key.length() == Id.TEXT_LENGTH && object.id().toString().equals(key));
  }

  @Override
  public List<HistoryEntry> of(Id id) {
    return read(
        host.view(),
        Instant.MAX,
        (_, past, any) -> any && past.object(id) == null,
        (object, _) -> object.id().equals(id));
  }

  @Override
  public List<HistoryEntry> during(Instant after, Instant upTo) {
    return read(host.view(), upTo, (next, _, _) -> !next.at().isAfter(after), (_, _) -> true);
  }

  private static List<HistoryEntry> read(
      View present, Instant upTo, End end, BiPredicate<StoreObject, CommitDescriber> wanted) {
    Rewind past = new Rewind(present);
    List<HistoryEntry> newestFirst = new ArrayList<>();
    DrainAuthors drains = new DrainAuthors(newestFirst);
    boolean over = false;
    for (Step step = past.next(); step != null; step = past.next()) {
      over = over || end.isReached(step, past, !newestFirst.isEmpty());
      if (over && drains.areNamed()) {
        break;
      }
      List<Change> changes = past.back();
      if (!over && !step.at().isAfter(upTo)) {
        CommitDescriber words = new CommitDescriber(step, changes, past);
        for (int i = changes.size() - 1; i >= 0; i--) {
          Change change = changes.get(i);
          if (wanted.test(change.latest(), words)) {
            newestFirst.add(words.entry(change));
            drains.addLast();
          }
        }
      }
      drains.name(step, changes);
    }
    Collections.reverse(newestFirst);
    return newestFirst;
  }

  @Override
  public View at(long revision) {
    View present = host.view();
    long first = StoredHistory.since(present);
    if (revision < first || revision > present.revision()) {
      throw new NotFoundException(
          "the history knows the revisions from "
              + first
              + " to "
              + present.revision()
              + ", not "
              + revision);
    }
    return back(present, step -> step.revision() > revision, (past, _) -> past.state(revision));
  }

  @Override
  public View at(Instant time) {
    View present = host.view();
    Instant first = StoredHistory.sinceTime(present);
    if (time.isBefore(first)) {
      throw new NotFoundException(
          first.equals(Instant.MAX)
              ? "there is no history yet"
              : "the history begins at " + first + ", after " + time);
    }
    return back(present, step -> step.at().isAfter(time), (past, last) -> past.state(last, time));
  }

  private static View back(
      View present, Predicate<Step> later, BiFunction<Rewind, Long, View> state) {
    Rewind rewind = new Rewind(present);
    long last = present.revision();
    for (Step step = rewind.next(); step != null && later.test(step); step = rewind.next()) {
      last = step.revision() - 1;
      rewind.back();
    }
    return state.apply(rewind, last);
  }

  @Override
  public List<HistoryDifference> between(long from, long to) {
    return Differences.between(at(from), at(to));
  }

  @Override
  public List<HistoryDifference> between(Instant from, Instant to) {
    return Differences.between(at(from), at(to));
  }

  @Override
  public long firstRevision() {
    return StoredHistory.since(host.view());
  }

  @Override
  public Instant firstTime() {
    return StoredHistory.sinceTime(host.view());
  }
}
