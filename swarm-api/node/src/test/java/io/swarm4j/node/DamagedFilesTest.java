package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Records;
import io.swarm4j.Swarm;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Truncates or removes each file of a data directory, or flips a bit in it, after a clean shutdown.
 * The next start must either recover all data, or fail with an error that names the file.
 */
@Tag("slow")
@Timeout(300)
class DamagedFilesTest {

  private static final int RECORDS = 40;
  private static final int READ_ATTEMPTS = 6;

  @TempDir private Path root;

  enum Kind {
    ONE_MANAGER,
    NODE
  }

  private static <T> T open(Kind kind, Path directory, Function<Swarm, T> work) {
    if (kind == Kind.NODE) {
      try (SwarmNode node = SwarmNode.builder(directory).listen("127.0.0.1:0").start()) {
        if (!node.isMember()) {
          node.init();
        }
        return work.apply(node.swarm());
      }
    }
    try (Swarm swarm = Swarm.builder().network(false).dataDirectory(directory).start()) {
      return work.apply(swarm);
    }
  }

  private static int write(Swarm swarm, int from, int to, int bytes) {
    for (int i = from; i < to; i++) {
      swarm.records("order", Records.Codec.TEXT).put("o" + i, "x".repeat(bytes));
    }
    return to;
  }

  /** Counts the records. A read waits only 10 s for the manager to lead, so it is retried. */
  private static int count(Swarm swarm) {
    for (int attempt = 1; ; attempt++) {
      try {
        return swarm.records("order", Records.Codec.TEXT).list().size();
      } catch (UnavailableException unavailable) {
        if (attempt == READ_ATTEMPTS || !unavailable.getMessage().contains("still replaying")) {
          throw unavailable;
        }
      }
    }
  }

  /**
   * Returns damaged variants of a file. Trailing zeros are not damaged, because they are only
   * preallocated space in a log segment.
   */
  private static Map<String, byte[]> damages(byte[] whole) {
    int used = whole.length;
    while (used > 1 && whole[used - 1] == 0) {
      used--;
    }
    Map<String, byte[]> all = new LinkedHashMap<>();
    for (int length : new int[] {0, used / 2, used - 1}) {
      all.put("cut to " + length, Arrays.copyOf(whole, length));
    }
    for (int at : new int[] {0, Math.min(8, used - 1), used / 2, used - 1}) {
      byte[] flipped = whole.clone();
      flipped[at] ^= 1;
      all.put("flipped at " + at, flipped);
    }
    all.put("removed", null);
    return all;
  }

  @ParameterizedTest
  @EnumSource
  void nothingIsLostWithoutARefusalThatNamesTheFile(Kind kind) throws IOException {
    Path original = root.resolve("original");
    // After the first run a node has a snapshot, and the second run appends log entries to it.
    open(kind, original, swarm -> write(swarm, 0, RECORDS - 2, 1000));
    open(kind, original, swarm -> write(swarm, RECORDS - 2, RECORDS, 1));

    if (kind == Kind.NODE) {
      assertThat(files(original)).anyMatch(file -> file.getParent().endsWith("sm"));
    }

    List<String> wrong = new ArrayList<>();
    int tries = 0;
    for (Path file : files(original)) {
      Path within = original.relativize(file);
      if (Files.size(file) == 0 || within.toString().contains("lock")) {
        continue;
      }
      for (Map.Entry<String, byte[]> damage : damages(Files.readAllBytes(file)).entrySet()) {
        Path copy = copy(original, root.resolve("copy" + tries++));
        if (damage.getValue() == null) {
          Files.delete(copy.resolve(within));
        } else {
          Files.write(copy.resolve(within), damage.getValue());
        }
        String outcome = outcome(kind, copy);
        if (!outcome.equals(RECORDS + " records")
            && !outcome.contains(
                (damage.getValue() == null ? copy : copy.resolve(within)).toString())) {
          wrong.add(within + ", " + damage.getKey() + ": " + outcome);
        }
      }
    }
    assertThat(tries).isGreaterThan(20);
    assertThat(wrong).isEmpty();
  }

  private static String outcome(Kind kind, Path directory) {
    try {
      return open(kind, directory, DamagedFilesTest::count) + " records";
    } catch (SwarmException refused) {
      return refused.getMessage();
    }
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }

  private static Path copy(Path from, Path to) throws IOException {
    for (Path file : files(from)) {
      Path target = to.resolve(from.relativize(file));
      Files.createDirectories(target.getParent());
      Files.copy(file, target);
    }
    return to;
  }
}
