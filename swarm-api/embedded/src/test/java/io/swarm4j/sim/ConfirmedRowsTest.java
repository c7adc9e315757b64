package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs each {@link RowsMode} with many seeds, none of which is excluded. These system properties
 * choose other runs:
 *
 * <ul>
 *   <li>{@code swarm4j.rows.mode} selects one mode.
 *   <li>{@code swarm4j.rows.first} is the first seed.
 *   <li>{@code swarm4j.rows.seeds} is the number of seeds. A run of one seed prints its trace.
 *   <li>{@code swarm4j.rows.seconds} ends each mode after that time.
 * </ul>
 */
@Tag("slow")
class ConfirmedRowsTest {
  private static final int FIRST = Integer.getInteger("swarm4j.rows.first", 1);
  private static final int SEEDS = Integer.getInteger("swarm4j.rows.seeds", 300);
  private static final Duration LIMIT =
      Duration.ofSeconds(Integer.getInteger("swarm4j.rows.seconds", Integer.MAX_VALUE));

  /** The number of seeds from which a sweep must show that it has reached the states it judges. */
  private static final int REPRESENTATIVE = 50;

  static Stream<RowsMode> modes() {
    String only = System.getProperty("swarm4j.rows.mode");
    return only == null ? Stream.of(RowsMode.values()) : Stream.of(RowsMode.valueOf(only));
  }

  @ParameterizedTest
  @MethodSource("modes")
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void everyTaskFindsItsConfirmedRowsAndWaitsOnlyForData(RowsMode mode) {
    long start = System.nanoTime();
    List<String> failures = new ArrayList<>();
    int startsOnData = 0;
    int judged = 0;
    int runs = 0;
    for (; runs < SEEDS && System.nanoTime() - start < LIMIT.toNanos(); runs++) {
      RowsMode.Result result = mode.run(FIRST + runs, SEEDS == 1 ? 10_000 : 1);
      if (!result.flaws().isEmpty()) {
        failures.add(
            "-Dswarm4j.rows.mode=%s -Dswarm4j.rows.first=%s -Dswarm4j.rows.seeds=1 finds %s"
                .formatted(mode, FIRST + runs, result.flaws()));
      }
      startsOnData += result.startsOnData();
      judged += result.hasJudgedWait() ? 1 : 0;
      if (SEEDS == 1) {
        result.trace().forEach(System.out::println);
      }
    }
    System.out.println(
        "%s: %s of the seeds %s to %s have failed, with %s starts on confirmed rows"
            .formatted(mode, failures.size(), FIRST, FIRST + runs - 1, startsOnData));
    assertThat(failures).isEmpty();
    if (runs >= REPRESENTATIVE) {
      assertThat(startsOnData).isGreaterThanOrEqualTo(runs);
      assertThat(judged).isGreaterThanOrEqualTo(mode == RowsMode.OUTAGES ? 0 : runs / 2);
    }
  }

  /** These seeds restore the swarm at moments that few others reach. */
  @ParameterizedTest
  @ValueSource(ints = {399, 523, 897, 1053, 1785})
  void aRestoreDuringAMoveOrAReleaseLosesNoRowInSilence(int seed) {
    try (DatabaseOperations operations = new DatabaseOperations(seed, 1, false)) {
      operations.run();
      assertThat(operations.rows.flaws).isEmpty();
    }
  }

  /** Replays seeds that once revealed a bug. */
  @ParameterizedTest(name = "{0}, seed {1}: {2}")
  @CsvSource({
    "OPERATIONS, 73004642, a reader's claim hid the data that a slot had left before its node reported it",
    "OPERATIONS, 73009380, a task that had waited for its predecessor did not check its volumes",
    "OPERATIONS, 79011001, a reader on a job's outdated copy got no notice while the writer was stopped",
    "RESTORES_WITH_NEIGHBORS, 76000078, a restore took the copy that a job had created again for the database's",
    "RESTORES_WITH_NEIGHBORS, 77001976, a restore let a job outdate the data of a removed service",
    "RESTORES, 808, a withdrawn task started again beside its container",
    "RESTORES, 825, the late report of a task's end removed the doubt about an outdated copy",
    "RESTORES, 1263, a second restore took a newer copy for a diverged one",
    "RESTORES, 1690, releasing an outdated copy gave up the newer one",
    "RESTORES, 1985, the copy of a service that a restore had lost got no notice",
    "RESTORES, 73004970, a ready task kept an outdated remedy after a restart of its node",
    "RESTORES_WITH_NEIGHBORS, 4884, a job's claim hid that a service had left the copy",
    "LATE_NODES, 15317, a node noted a new volume only a minute later, because another task waited",
    "LATE_NODES, 30672, a further restore took one of two diverged copies for outdated",
    "LATE_NODES, 1354, a removed service kept its claim on a copy that the data had left",
    "LATE_NODES, 2476, a claim of the backup stayed on a copy that it had left",
    "LATE_NODES, 4506, a copy that a late node had reported after the backup counted as released",
    "LATE_NODES, 4723, an old manifest removed the doubt about a diverged copy"
  })
  void earlierFaultsStayFixed(RowsMode mode, int seed, String fault) {
    assertThat(mode.run(seed, 1).flaws()).as(fault).isEmpty();
  }
}
