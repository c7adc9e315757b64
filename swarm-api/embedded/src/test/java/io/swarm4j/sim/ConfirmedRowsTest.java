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
    int remedies = 0;
    int runs = 0;
    for (; runs < SEEDS && System.nanoTime() - start < LIMIT.toNanos(); runs++) {
      RowsMode.Result result = mode.run(FIRST + runs, SEEDS == 1 ? 10_000 : 1);
      if (!result.flaws().isEmpty()) {
        failures.add(
            "-Dswarm4j.rows.mode=%s -Dswarm4j.rows.first=%s -Dswarm4j.rows.seeds=1 finds %s"
                .formatted(mode, FIRST + runs, result.flaws()));
      }
      startsOnData += result.startsOnData();
      remedies += result.remedies();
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
      assertThat(remedies).isGreaterThanOrEqualTo(runs / 10);
    }
  }

  /** Replays seeds that once revealed a bug. */
  @ParameterizedTest(name = "{0}, seed {1}: {2}")
  @CsvSource({
    "TRANSFERS, 15, a move read a volume while a withdrawn task was stopping",
    "TRANSFERS, 293, a move waited for ever after its request was lost",
    "OPERATIONS, 90000046, a server yielded to the finished task of its own slot",
    "OPERATIONS, 90002092, an invariant missed a release whose commit recorded the volume again",
    "OUTAGES, 91000052, a service resumed in a slot whose task awaited its removal on a down node",
    "OPERATIONS, 91000356, a restore hid the volume of a task that had been prepared in the backup",
    "OUTAGES, 91000517, the checker blamed the swarm for a copy that was hidden during a restore",
    "SERVERS, 91000697, a wait kept naming a constraint that had been removed",
    "OUTAGES, 91001746, a waiting task on a node that was cut off started on a released copy",
    "RESTORES, 91002852, a restore gave a rejoined machine a second record for its running task",
    "SERVERS, 91003542, the doctor overlooked the task of an update whose node was down",
    "OUTAGES, 91003760, a deleted copy was used because its disk was missing during the deletion",
    "OUTAGES, 91004951, a deleted copy was used because its disk was missing during the deletion",
    "OPERATIONS, 91004877, a task created a listed volume again that the backup knew as new",
    "OUTAGES, 91003770, an invariant missed the release of an accepted copy that was recorded again",
    "SERVERS, 91004476, the checker protected a folder that only a job had used as its cache",
    "RESTORES, 91005391, an invariant missed the release of an accepted copy that was recorded again",
    "RESTORES, 91006080, the checker kept a copy for a global service that a restore had lost",
    "OPERATIONS, 1077, the doctor overlooked a server that a paused update kept waiting"
  })
  void earlierFaultsStayFixed(RowsMode mode, int seed, String fault) {
    assertThat(mode.run(seed, 1).flaws()).as(fault).isEmpty();
  }
}
