package io.swarm4j.store.file;

import io.swarm4j.store.CorruptDataException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates the files that versions up to 0.2.0 named with the digits of the default locale, such as
 * those of {@code ar-EG}.
 *
 * <p>Those versions did not find such files again. At each start they began a new log, whose first
 * segment replaced the former one. So a directory can hold one log for each kind of digits, and the
 * remains of earlier logs. What is certain to be one log is renamed; all else is refused.
 */
final class LocalizedNames {
  private static final Logger LOG = LoggerFactory.getLogger(LocalizedNames.class);
  private static final Pattern NAME =
      Pattern.compile("(segment-\\p{Nd}{19}\\.log|snapshot-\\p{Nd}{19}\\.snap)(\\.tmp)?");

  /** Exists while files are renamed: ASCII names then belong to the same log as the others. */
  private static final String RENAMING = "renaming";

  private static final String SUPERSEDED = ".superseded";

  private LocalizedNames() {}

  /**
   * A segment or snapshot.
   *
   * @param zero the first of the digits in its name
   */
  private record Named(Path file, String asciiName, int zero) {
    static Named of(Path file) {
      StringBuilder ascii = new StringBuilder();
      int zero = '0';
      for (int c : nameOf(file).codePoints().toArray()) {
        int digit = Character.digit(c, 10);
        zero = digit < 0 ? zero : c - digit;
        ascii.appendCodePoint(digit < 0 ? c : '0' + digit);
      }
      return new Named(file, ascii.toString(), zero);
    }

    boolean isLocalized() {
      return zero != '0';
    }

    boolean isFinished() {
      return !asciiName.endsWith(FileNames.UNFINISHED);
    }

    boolean isSnapshot() {
      return asciiName.endsWith(".snap");
    }
  }

  /** Whether a directory has files of a log whose names have other digits than ASCII's. */
  static boolean areIn(Path directory) throws IOException {
    return Files.exists(directory.resolve(RENAMING))
        || list(directory).stream().anyMatch(file -> file.isLocalized() && file.isFinished());
  }

  /**
   * Gives the log in a directory ASCII names. If that is interrupted, the next call finishes it.
   *
   * @throws CorruptDataException if the files are of several logs; none is changed then
   */
  static void migrate(Path directory, Disk disk) throws IOException {
    if (!areIn(directory)) {
      return;
    }
    if (!Files.exists(directory.resolve(RENAMING))) {
      for (Named doubtful : doubtfulSnapshots(directory)) {
        Path aside = directory.resolve(doubtful.asciiName() + SUPERSEDED);
        Files.move(doubtful.file(), aside);
        LOG.warn("a snapshot that can be of an earlier swarm is kept as {}", aside);
      }
      disk.sync();
      disk.create(RENAMING).close();
      disk.sync();
    }
    for (Named file : list(directory)) {
      if (file.isLocalized() && file.isFinished()) {
        Files.move(file.file(), directory.resolve(file.asciiName()));
      }
    }
    disk.sync();
    disk.delete(RENAMING);
    disk.sync();
    LOG.info("the files of the log in {} have names with ASCII digits now", directory);
  }

  /**
   * The snapshots that the newest log does not need. Its first segment, if that is still there,
   * makes it complete without any.
   */
  private static List<Named> doubtfulSnapshots(Path directory) throws IOException {
    List<Named> files = list(directory).stream().filter(Named::isFinished).toList();
    Map<Integer, List<Named>> logs =
        files.stream()
            .collect(Collectors.groupingBy(Named::zero, TreeMap::new, Collectors.toList()));
    if (logs.size() > 1) {
      List<String> each = new ArrayList<>();
      for (List<Named> log : logs.values()) {
        each.add(describe(log));
      }
      throw severalLogs(directory, String.join("; and ", each));
    }
    List<Named> snapshots = files.stream().filter(Named::isSnapshot).toList();
    if (files.stream().anyMatch(file -> file.asciiName().equals(FileNames.segment(1)))) {
      return snapshots;
    }
    if (snapshots.size() > 1) {
      throw severalLogs(directory, describe(files));
    }
    return List.of();
  }

  private static CorruptDataException severalLogs(Path directory, String files) {
    return new CorruptDataException(
        directory
            + " holds the logs of several swarms, because versions up to 0.2.0 began a new one"
            + " under a locale with digits of its own: "
            + files
            + ". Keep the files of one here, and move the others into another directory; with a"
            + " copy of data-keys and data-keys.key, that opens as a swarm of its own");
  }

  private static String describe(List<Named> files) throws IOException {
    List<String> each = new ArrayList<>();
    for (Named file : files) {
      each.add(nameOf(file.file()) + " (written " + Files.getLastModifiedTime(file.file()) + ")");
    }
    return String.join(", ", each);
  }

  private static List<Named> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> NAME.matcher(nameOf(file)).matches())
          .map(Named::of)
          .sorted(Comparator.comparing(Named::asciiName))
          .toList();
    }
  }

  /** By way of its URI, which has the name also where the JVM takes file names for ASCII. */
  private static String nameOf(Path file) {
    String path = file.toUri().getPath();
    return path == null ? file.getFileName().toString() : path.substring(path.lastIndexOf('/') + 1);
  }
}
