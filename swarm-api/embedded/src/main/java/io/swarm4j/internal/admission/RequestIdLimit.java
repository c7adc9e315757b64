package io.swarm4j.internal.admission;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.internal.Printable;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.ReceiptKinds;
import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Refuses a new request id if the swarm has as many as the heap allows. No id is evicted, because
 * its request could then take effect twice.
 *
 * <p>At the limit, only the scope with the most ids is refused, so that it cannot lock out the
 * others. At twice the limit, so is each scope that has more than an equal share of the limit.
 *
 * @param limit the number of ids in all scopes
 */
record RequestIdLimit(long limit) {
  private static final int LEAST = 100_000;

  /** An id takes about 200 bytes, and the ids may take a sixth of the heap. */
  private static final int HEAP_BYTES_PER_ID = 1200;

  /**
   * Returns the limit of this JVM. A simulation has the least limit, so that only its seed counts.
   */
  static RequestIdLimit of(Time time) {
    long heap = time instanceof VirtualTime ? 0 : Runtime.getRuntime().maxMemory();
    return new RequestIdLimit(Math.max(LEAST, heap / HEAP_BYTES_PER_ID));
  }

  /**
   * Checks the changes of a request.
   *
   * @param whole the state of all scopes, with the changes applied
   */
  void check(State whole, List<Change> changes) {
    int total = ReceiptKinds.requestIds(whole);
    if (total <= limit) {
      return;
    }
    for (Change change : changes) {
      if (change.before() == null
          && change.after() instanceof StoredRecord receipt
          && receipt.kind().equals(ReceiptKinds.OF_REQUESTS)) {
        Map<String, Integer> counts = ReceiptKinds.requestIdsByScope(whole);
        int own = counts.getOrDefault(receipt.scope(), 0);
        if (own >= Collections.max(counts.values())
            || (total > 2 * limit && own > limit / counts.size())) {
          throw new ConflictException(
              "request id "
                  + Printable.line(receipt.name())
                  + " is refused, and nothing was changed, because the swarm keeps each id for 24 hours and has reached its limit of "
                  + limit
                  + " ids. Give the managers a larger heap, write single records with put or update, which need no id, or try again when older ids have expired");
        }
      }
    }
  }
}
