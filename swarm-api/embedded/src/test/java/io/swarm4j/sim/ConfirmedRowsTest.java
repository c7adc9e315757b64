package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs {@link DatabaseOperations} and {@link OutageOperations} with many seeds. Choose them with
 * {@code -Dswarm4j.rows.seeds=2000} and {@code -Dswarm4j.rows.first=1}. A run of one seed prints
 * its trace.
 */
@Tag("slow")
class ConfirmedRowsTest {
  /** These seeds restore the swarm at moments that few others reach. */
  @ParameterizedTest
  @ValueSource(ints = {399, 523, 897, 1053, 1785})
  void aRestoreDuringAMoveOrAReleaseLosesNoRowInSilence(int seed) {
    try (DatabaseOperations operations = new DatabaseOperations(seed, 1, false)) {
      operations.run();
      assertThat(operations.rows.flaws).isEmpty();
    }
  }

  /**
   * Adds the seeds that have found faults. Among the first 2,000, six seeds reach limits that
   * {@code docs/volumes.md} describes, and are left out. Seeds 1263, 1690 and 1880 get a doubt from
   * a second restore. In 724 and 825, only the doctor names the newer copy, and in 1127 a removed
   * slot keeps data without a notice.
   */
  static IntStream seedsWithRestores() {
    Set<Integer> atLimits = Set.of(724, 825, 1127, 1263, 1690, 1880);
    return IntStream.concat(seeds(), IntStream.of(85, 808, 1985))
        .distinct()
        .filter(seed -> !atLimits.contains(seed));
  }

  @ParameterizedTest
  @MethodSource("seedsWithRestores")
  void frequentRestoresAndReleasesLoseNoRowInSilence(int seed) {
    try (DatabaseOperations operations =
        new DatabaseOperations(seed, 1, false).withFrequentRestores()) {
      operations.run();
      assertThat(operations.rows.flaws).isEmpty();
    }
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Integer.getInteger("swarm4j.rows.seeds", 20));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theOldestRowsSurviveScalingAndPruningAroundAnOutage(int seed) {
    try (OutageOperations operations = new OutageOperations(seed)) {
      assertThat(operations.run()).isEmpty();
    }
  }

  @Test
  @Timeout(3600)
  void everyTaskFindsItsConfirmedRowsAndWaitsOnlyForData() {
    int first = Integer.getInteger("swarm4j.rows.first", 1);
    int count = Integer.getInteger("swarm4j.rows.seeds", 60);
    Map<String, List<Integer>> seedsByFlaw = new TreeMap<>();
    Map<LastingWaits.Cause, Integer> seedsByCause = new TreeMap<>();
    int startsOnData = 0;
    int judged = 0;
    for (int seed = first; seed < first + count; seed++) {
      try (DatabaseOperations operations =
          new DatabaseOperations(seed, count == 1 ? 10_000 : 1, seed % 5 != 0)) {
        List<Object> flaws = new ArrayList<>();
        try {
          operations.run();
        } catch (InvariantViolation | RuntimeException failure) {
          flaws.add(failure.toString().lines().findFirst().orElseThrow());
        }
        flaws.addAll(operations.rows.flaws.keySet());
        for (Object flaw : flaws) {
          seedsByFlaw.computeIfAbsent(flaw.toString(), any -> new ArrayList<>()).add(seed);
        }
        startsOnData += operations.rows.startsOnData;
        judged += operations.waits.hasJudged ? 1 : 0;
        operations.waits.causes.forEach(cause -> seedsByCause.merge(cause, 1, Integer::sum));
        if (count == 1) {
          operations.sim.trace().newest().forEach(System.out::println);
        }
      }
    }
    System.out.println(count + " seeds had " + startsOnData + " starts on confirmed rows");
    System.out.println(judged + " seeds had a lasting wait, for these causes: " + seedsByCause);
    assertThat(
            seedsByFlaw.entrySet().stream()
                .map(
                    flaw ->
                        flaw.getKey()
                            + " in "
                            + flaw.getValue().size()
                            + " seeds, such as "
                            + flaw.getValue().stream().limit(8).toList()))
        .isEmpty();
    assertThat(startsOnData).isGreaterThanOrEqualTo(count);
    assertThat(judged).isGreaterThanOrEqualTo(count / 2);
  }
}
