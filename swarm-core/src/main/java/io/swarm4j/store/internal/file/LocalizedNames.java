package io.swarm4j.store.internal.file;

import io.swarm4j.store.internal.CorruptDataException;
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
 * Renames log files whose names contain non-ASCII digits. Versions up to 0.2.0 formatted the
 * numbers in file names with the default locale, and locales such as {@code ar-EG} have their own
 * digits.
 *
 * <p>Those versions could not find such files again after a restart. They therefore began a new log
 * at each start, and its first segment overwrote the previous log's first segment. As a result, a
 * directory can contain one log for each set of digits, and the remains of earlier logs. The files
 * are renamed only if they certainly belong to a single log. Otherwise the directory is rejected.
 */
final class LocalizedNames {
  private static final Logger LOG = LoggerFactory.getLogger(LocalizedNames.class);
  private static final Pattern NAME =
      Pattern.compile("(segment-\\p{Nd}{19}\\.log|snapshot-\\p{Nd}{19}\\.snap)(\\.tmp)?");

  /**
   * The name of a marker file that exists while log files with localized digits in their names are
   * being renamed to ASCII names. The marker shows that the files with both kinds of names belong
   * to the same log.
   */
  private static final String RENAMING = "renaming";

  private static final String SUPERSEDED = ".superseded";

  private LocalizedNames() {}

  /**
   * A segment or snapshot file, together with the ASCII form of its name.
   *
   * @param zero the code point of the digit zero in the digit system that the file name uses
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

  /**
   * Returns whether the log files in a directory must be renamed to use ASCII digits. This is the
   * case if a file has non-ASCII digits in its name, or if an earlier renaming was interrupted.
   */
  static boolean areIn(Path directory) throws IOException {
    return Files.exists(directory.resolve(RENAMING))
        || list(directory).stream().anyMatch(file -> file.isLocalized() && file.isFinished());
  }

  /**
   * Renames the log files in a directory to use ASCII digits. If the migration is interrupted, the
   * next call completes it.
   *
   * @throws CorruptDataException if the files belong to several logs, in which case no file is
   *     changed
   */
  static void migrate(Path directory, Disk disk) throws IOException {
    if (!areIn(directory)) {
      return;
    }
    if (!Files.exists(directory.resolve(RENAMING))) {
      for (Named doubtful : doubtfulSnapshots(directory)) {
        Path aside = directory.resolve(doubtful.asciiName() + SUPERSEDED);
        Files.move(doubtful.file(), aside);
        LOG.warn("a snapshot that may belong to an earlier swarm was renamed to {}", aside);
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
    LOG.info("the log files in {} were renamed to use ASCII digits", directory);
  }

  /**
   * Returns the snapshots that are renamed out of the way before the migration, because they may be
   * left over from an earlier log in this directory. If the log's first segment still exists, the
   * log is complete without snapshots, so all snapshots are returned. Otherwise the result is
   * empty.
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
            + " contains the logs of several swarms, because versions up to 0.2.0 started a new"
            + " swarm under a locale with non-ASCII digits: "
            + files
            + ". Keep the files of one swarm here, and move the others into another directory. With"
            + " a copy of data-keys and data-keys.key, that directory can be opened as a separate"
            + " swarm");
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

  /**
   * Returns the file name, decoded from the file's URI. The URI preserves non-ASCII characters even
   * if the JVM decodes file names as ASCII.
   */
  private static String nameOf(Path file) {
    String path = file.toUri().getPath();
    return path == null ? file.getFileName().toString() : path.substring(path.lastIndexOf('/') + 1);
  }
}
