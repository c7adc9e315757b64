package io.swarm4j.network.internal.allocator;

import io.swarm4j.model.Id;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The queues of services, tasks and nodes that wait for a resource. There is one queue per
 * resource, in order of arrival.
 */
final class Waiters {
  private final Map<Object, LinkedHashSet<Id>> queues = new HashMap<>();
  private final Map<Id, Object> keys = new HashMap<>();
  private final LinkedHashSet<Object> freed = new LinkedHashSet<>();

  /**
   * Appends {@code id} to the queue for the resource that it lacks, unless it is already in that
   * queue. Removes {@code id} from any other queue.
   */
  void add(Id id, Shortage shortage) {
    Object former = keys.put(id, shortage.key());
    if (former != null && !former.equals(shortage.key())) {
      removeFrom(former, id);
    }
    queues.computeIfAbsent(shortage.key(), _ -> new LinkedHashSet<>()).add(id);
  }

  void remove(Id id) {
    Object key = keys.remove(id);
    if (key != null) {
      removeFrom(key, id);
    }
  }

  private void removeFrom(Object key, Id id) {
    Set<Id> queue = queues.get(key);
    if (queue != null && queue.remove(id) && queue.isEmpty()) {
      queues.remove(key);
      freed.remove(key);
    }
  }

  boolean contains(Id id) {
    return keys.containsKey(id);
  }

  /**
   * Records that a resource, such as a network's pool of addresses, has free capacity again. The
   * next {@link #retry} processes the allocations that are waiting for that resource.
   *
   * @param key identifies the resource
   */
  void freed(Object key) {
    if (queues.containsKey(key)) {
      freed.add(key);
    }
  }

  /**
   * Retries the waiting allocations for each resource that has been released since the last retry.
   *
   * @param full returns true when the transaction has no room for more changes, so that the retries
   *     must stop
   * @param attempt retries one allocation. It returns null on success, and otherwise the resource
   *     that is still lacking
   * @return false if the retries stopped early because the transaction was full
   */
  boolean retry(BooleanSupplier full, Function<Id, @Nullable Shortage> attempt) {
    while (!freed.isEmpty()) {
      if (full.getAsBoolean()) {
        return false;
      }
      Object key = freed.iterator().next();
      freed.remove(key);
      if (!retry(key, full, attempt)) {
        freed(key);
        return false;
      }
    }
    return true;
  }

  private boolean retry(
      Object key, BooleanSupplier full, Function<Id, @Nullable Shortage> attempt) {
    Map<Id, Shortage> elsewhere = new LinkedHashMap<>();
    Set<Id> served = new LinkedHashSet<>();
    boolean done = true;
    Iterator<Id> queue = queues.getOrDefault(key, new LinkedHashSet<>()).iterator();
    while (queue.hasNext()) {
      if (full.getAsBoolean()) {
        done = false;
        break;
      }
      Id id = queue.next();
      Shortage shortage = attempt.apply(id);
      if (shortage == null) {
        served.add(id);
      } else if (!shortage.key().equals(key)) {
        elsewhere.put(id, shortage);
      } else if (shortage.usedUp()) {
        break;
      }
    }
    served.forEach(this::remove);
    elsewhere.forEach(this::add);
    return done;
  }
}
