package io.swarm4j.store.internal.file;

import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds and parses the names of the files in a log directory. Indexes are zero-padded, so that
 * names sort by index.
 */
final class FileNames {
  static final String UNFINISHED = ".tmp";
  static final String DAMAGED = ".damaged";

  private static final Pattern SEGMENT = Pattern.compile("segment-(\\d{19})\\.log");
  private static final Pattern SNAPSHOT = Pattern.compile("snapshot-(\\d{19})\\.snap");
  private static final Pattern LEFT_OVER =
      Pattern.compile("(segment|snapshot)-\\d{19}\\.(log|snap)\\.tmp");

  private FileNames() {}

  static String segment(long firstIndex) {
    return String.format(Locale.ROOT, "segment-%019d.log", firstIndex);
  }

  static String snapshot(long index) {
    return String.format(Locale.ROOT, "snapshot-%019d.snap", index);
  }

  /** Returns the segment files among the given names, keyed by the index of their first record. */
  static SortedMap<Long, String> segments(List<String> names) {
    return byIndex(names, SEGMENT);
  }

  /** Returns the snapshot files among the given names, keyed by index. */
  static SortedMap<Long, String> snapshots(List<String> names) {
    return byIndex(names, SNAPSHOT);
  }

  /**
   * Returns whether the name is that of a temporary segment or snapshot file that was never
   * completed.
   */
  static boolean isLeftOver(String name) {
    return LEFT_OVER.matcher(name).matches();
  }

  /**
   * Returns whether the name has the prefix and suffix of a segment or snapshot file, but no valid
   * index.
   */
  static boolean isUnknown(String name) {
    return (name.startsWith("segment-")
            && name.endsWith(".log")
            && !SEGMENT.matcher(name).matches())
        || (name.startsWith("snapshot-")
            && name.endsWith(".snap")
            && !SNAPSHOT.matcher(name).matches());
  }

  private static SortedMap<Long, String> byIndex(List<String> names, Pattern pattern) {
    SortedMap<Long, String> found = new TreeMap<>();
    for (String name : names) {
      Matcher matcher = pattern.matcher(name);
      if (matcher.matches()) {
        found.put(Long.parseLong(matcher.group(1)), name);
      }
    }
    return found;
  }
}
