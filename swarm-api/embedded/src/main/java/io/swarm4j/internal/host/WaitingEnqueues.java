package io.swarm4j.internal.host;

import io.swarm4j.model.ScopeId;
import io.swarm4j.store.Transaction;
import io.swarm4j.write.internal.RequestContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Holds the requests that wait for the next batch of their caller. This class is thread-safe. */
public final class WaitingEnqueues {
  public record Caller(@Nullable ScopeId scope, String actor) {}

  /**
   * A request whose caller waits for the result, which says whether the request is stored.
   *
   * @param size the request's size in bytes
   * @param store stores the request in its scope
   */
  public record Waiter(
      int size,
      Consumer<Transaction> store,
      RequestContext context,
      CompletableFuture<Boolean> result) {}

  /** Has an entry for each caller that has a batch in flight. */
  private final Map<Caller, Queue<Waiter>> waiting = new HashMap<>();

  /**
   * Queues a request and returns true if its caller has a batch in flight. Otherwise the caller's
   * turn begins, and the caller must submit the request.
   */
  public synchronized boolean addIfBusy(Caller caller, Waiter waiter) {
    Queue<Waiter> others = waiting.putIfAbsent(caller, new ArrayDeque<>(0));
    return others != null && others.add(waiter);
  }

  /**
   * Takes the next requests up to the given limits, or ends the caller's turn if there are none.
   */
  public synchronized List<Waiter> takeNext(Caller caller, int maxCount, int maxBytes) {
    Queue<Waiter> others = waiting.getOrDefault(caller, new ArrayDeque<>(0));
    List<Waiter> taken = new ArrayList<>();
    int bytes = 0;
    while (!others.isEmpty() && taken.size() < maxCount && bytes < maxBytes) {
      taken.add(others.remove());
      bytes += taken.getLast().size();
    }
    if (taken.isEmpty()) {
      waiting.remove(caller);
    }
    return taken;
  }
}
