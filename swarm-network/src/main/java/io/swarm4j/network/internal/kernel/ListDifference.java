package io.swarm4j.network.internal.kernel;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The difference between two lists without duplicates. Computing it is cheap if the lists share a
 * long prefix and suffix, as the lists of consecutive configurations do.
 *
 * @param gone the elements that only the first list contains
 * @param added the elements that only the second list contains
 */
record ListDifference<T>(List<T> gone, List<T> added) {

  @SuppressWarnings("ReferenceEquality")
  static <T> ListDifference<T> of(List<T> before, List<T> after) {
    if (before == after) {
      return new ListDifference<>(List.of(), List.of());
    }
    int shorter = Math.min(before.size(), after.size());
    int start = 0;
    while (start < shorter && isSame(before.get(start), after.get(start))) {
      start++;
    }
    int end = 0;
    while (end < shorter - start
        && isSame(before.get(before.size() - 1 - end), after.get(after.size() - 1 - end))) {
      end++;
    }
    List<T> old = before.subList(start, before.size() - end);
    List<T> present = after.subList(start, after.size() - end);
    return new ListDifference<>(without(old, present), without(present, old));
  }

  @SuppressWarnings("ReferenceEquality")
  private static boolean isSame(Object one, Object other) {
    return one == other || one.equals(other);
  }

  private static <T> List<T> without(List<T> all, List<T> others) {
    Set<T> known = new HashSet<>(others);
    return all.stream().filter(each -> !known.contains(each)).toList();
  }
}
