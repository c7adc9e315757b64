package io.swarm4j.network.internal.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ListDifferenceTest {
  @Test
  void findsElementsThatAreInOnlyOneListAtAnyPosition() {
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      List<Integer> before = some(random);
      List<Integer> after = some(random);

      ListDifference<Integer> difference = ListDifference.of(before, after);

      assertThat(difference.gone()).isEqualTo(without(before, after));
      assertThat(difference.added()).isEqualTo(without(after, before));
    }
  }

  /** Returns a random subset of the numbers 0 to 11, which is usually sorted. */
  private static List<Integer> some(Random random) {
    List<Integer> numbers = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      if (random.nextInt(4) > 0) {
        numbers.add(i);
      }
    }
    if (random.nextInt(5) == 0) {
      Collections.shuffle(numbers, random);
    }
    return numbers;
  }

  private static List<Integer> without(List<Integer> all, List<Integer> others) {
    List<Integer> rest = new ArrayList<>(all);
    rest.removeAll(others);
    return rest;
  }
}
