package io.swarm4j.sim;

import java.util.BitSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Minimizes a failing list of steps by delta debugging. It tries to drop halves, then quarters, and
 * so on down to single steps, for as long as the failure persists.
 */
final class Shrinker {
  /** The number of trials after which the smallest failing set so far is accepted. */
  private static final int MAX_TRIALS = 300;

  private final Predicate<BitSet> fails;
  private int trials;

  private Shrinker(Predicate<BitSet> fails) {
    this.fails = fails;
  }

  /**
   * Returns the indexes of a subset of steps that still fails. No single step can be dropped from
   * the subset, unless the limit of trials was reached first.
   *
   * @param steps the number of steps, which must fail when all are run
   * @param fails runs the steps with the given indexes and returns whether they fail
   */
  static BitSet shrink(int steps, Predicate<BitSet> fails) {
    BitSet all = new BitSet();
    all.set(0, steps);
    return new Shrinker(fails).reduce(all);
  }

  private BitSet reduce(BitSet failing) {
    BitSet best = failing;
    int pieces = 2;
    while (best.cardinality() > 1 && trials < MAX_TRIALS) {
      BitSet smaller = withoutOnePiece(best, pieces);
      if (smaller != null) {
        best = smaller;
        pieces = Math.max(2, pieces - 1);
      } else if (pieces >= best.cardinality()) {
        break;
      } else {
        pieces = Math.min(best.cardinality(), pieces * 2);
      }
    }
    return best;
  }

  private @Nullable BitSet withoutOnePiece(BitSet whole, int pieces) {
    int[] members = whole.stream().toArray();
    for (int piece = 0; piece < pieces && trials < MAX_TRIALS; piece++) {
      BitSet rest = (BitSet) whole.clone();
      for (int i = piece * members.length / pieces;
          i < (piece + 1) * members.length / pieces;
          i++) {
        rest.clear(members[i]);
      }
      trials++;
      if (fails.test(rest)) {
        return rest;
      }
    }
    return null;
  }
}
