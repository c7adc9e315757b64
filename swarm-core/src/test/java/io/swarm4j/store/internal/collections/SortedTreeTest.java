package io.swarm4j.store.internal.collections;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SortedTreeTest {
  private SortedTree<Integer> tree = new SortedTree<Integer>(Comparator.naturalOrder());

  @Test
  void itAgreesWithATreeSetUnderRandomChanges() {
    Random random = new Random(1);
    NavigableSet<Integer> expected = new TreeSet<>();
    for (int i = 0; i < 20_000; i++) {
      int value = random.nextInt(500);
      if (random.nextBoolean()) {
        expected.add(value);
        tree = tree.with(value);
      } else {
        expected.remove(value);
        tree = tree.without(value);
      }
      int from = random.nextInt(500);
      assertThat(tree.first(each -> each >= from)).isEqualTo(expected.ceiling(from));
    }
  }

  @Test
  void aSearchVisitsFewElementsOfAQueueThatGrowsAtOneEndAndShrinksAtTheOther() {
    for (int i = 0; i < 20_000; i++) {
      tree = tree.with(i).without(i - 10_000);
    }
    for (int from : List.of(10_000, 15_000, 19_999)) {
      List<Integer> visited = new ArrayList<>();
      assertThat(tree.first(each -> visited.add(each) && each >= from)).isEqualTo(from);
      assertThat(visited).hasSizeLessThan(20);
    }
  }
}
