package io.swarm4j.internal.admission;

import io.swarm4j.model.StoreObject;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.ReadKey;
import io.swarm4j.store.internal.StoreTransaction;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * Records the queries that the admission hooks made while they reviewed a request. The hooks'
 * decisions remain valid only while these queries have the same results.
 *
 * <p>A request is executed again after its review, and each execution generates new ids and
 * versions. The states after two executions therefore differ even if nothing else has changed. For
 * this reason the queries are compared on the states before the executions, although the hooks saw
 * the state afterwards. The request's own changes are compared separately, through {@link
 * Proposal}.
 *
 * <p>The record holds an immutable view and the keys of the queries, and does not change after it
 * is created. It stores no results, so each check runs every query on both states.
 *
 * @param before the state on which the reviewed execution of the request began
 */
record VerdictBasis(View before, List<ReadKey> reads) {
  /**
   * The instance for an admission decision that was made without reading the swarm's state. No
   * change of the state can invalidate such a decision.
   */
  static final VerdictBasis NONE = new VerdictBasis(View.EMPTY, List.of());

  /**
   * Returns whether everything that the admission hooks read during their review is unchanged in
   * the state {@code now}, so that their decision is still valid.
   *
   * @param specsOnly whether to compare only what users specify, and to ignore the progress of
   *     tasks, nodes and roll-outs
   */
  boolean holdsIn(View now, boolean specsOnly) {
    StoreTransaction earlier = new StoreTransaction(before, Instant.EPOCH, Integer.MAX_VALUE);
    StoreTransaction later = new StoreTransaction(now, Instant.EPOCH, Integer.MAX_VALUE);
    for (ReadKey key : reads) {
      List<?> was = key.answerIn(earlier);
      List<?> is = key.answerIn(later);
      if (!was.equals(is) && !(specsOnly && specified(was).equals(specified(is)))) {
        return false;
      }
    }
    return true;
  }

  private static List<?> specified(List<?> answer) {
    return answer.stream()
        .flatMap(each ->
            Stream.ofNullable(
                each instanceof StoreObject object ? Proposal.specifiedPart(object) : each))
        .toList();
  }
}
