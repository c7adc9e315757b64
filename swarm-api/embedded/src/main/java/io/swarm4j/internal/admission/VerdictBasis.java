package io.swarm4j.internal.admission;

import io.swarm4j.model.StoreObject;
import io.swarm4j.store.StoreTransaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.ReadKey;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * The state that the admission hooks have read during one review of a request. Their decisions are
 * valid only while that state is unchanged.
 *
 * <p>The hooks see the state after the request, but each execution of a request generates new ids
 * and versions. The hooks' queries are therefore compared on the states before the request. The
 * changes of the request itself are compared through {@link Proposal}.
 *
 * @param before the state on which the reviewed execution of the request began
 */
record VerdictBasis(View before, List<ReadKey> reads) {
  /**
   * The basis of an admission decision that depends on no reads, and is therefore valid in every
   * state.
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
        .flatMap(
            each ->
                Stream.ofNullable(
                    each instanceof StoreObject object ? Proposal.specifiedPart(object) : each))
        .toList();
  }
}
