package io.swarm4j.raft.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.os.internal.DirectorySync;
import io.swarm4j.os.internal.SafeFile;
import io.swarm4j.raft.internal.ratis.VoterFiles;
import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.TextChecksum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Writes and checks a marker file that records where the Raft log ended when a manager shut down
 * cleanly. Without the marker, a log that was truncated later would look like a log whose last
 * write was interrupted by a crash. The marker also has checksums of the Ratis files that have no
 * checksum of their own.
 *
 * <p>The marker is valid only until the next start. It is stored in the {@code tmp} directory,
 * which every version of Swarm4J empties at startup. Even a version that does not know the marker
 * therefore cannot leave a stale one behind.
 */
final class CleanStop {

  private static final List<String> WITHOUT_CHECKSUM = List.of(LogFiles.VOTES, VoterFiles.NAME);

  private CleanStop() {}

  private static Path file(Path group) {
    return group.resolve("tmp").resolve("clean-stop");
  }

  /** Writes the record of a clean shutdown. Call this method after Ratis has closed the log. */
  static void write(Path group) throws IOException {
    FileTrees.sync(group.resolve(LogFiles.ENTRIES));
    LogFiles.End end = LogFiles.of(group).end();
    StringBuilder text = new StringBuilder(end.index() + "\n" + end.file() + "\n");
    for (String name : WITHOUT_CHECKSUM) {
      text.append(checksum(group.resolve(LogFiles.ENTRIES).resolve(name))).append('\n');
    }
    Files.createDirectories(file(group).getParent());
    SafeFile.write(file(group), (TextChecksum.line(text.toString()) + text).getBytes(UTF_8));
    DirectorySync.sync(group);
    Files.deleteIfExists(CommitMark.file(group));
  }

  /** Deletes the record of a clean shutdown. Call this method before Ratis modifies the log. */
  static void delete(Path group) throws IOException {
    if (Files.deleteIfExists(file(group))) {
      DirectorySync.sync(group.resolve("tmp"));
    }
  }

  /**
   * Checks a Raft group's files against the record of the last clean shutdown, if there is one.
   *
   * @throws CorruptDataException if entries are missing; the message names the file
   */
  static void verify(Path group, LogFiles.End now) throws IOException {
    Path file = file(group);
    if (Files.notExists(file)) {
      return;
    }
    List<String> lines = read(file);
    long last = Long.parseLong(lines.get(0));
    if (now.index() < last) {
      throw new CorruptDataException(
          String.format(
              Locale.ROOT,
              "%s is cut short, damaged or missing: the log ends with entry %d, but ended with"
                  + " entry %d when the manager stopped. %s. If there is no other manager and no backup,"
                  + " delete %s to accept the loss",
              group.resolve(lines.get(1)),
              now.index(),
              last,
              DamageErrors.REMEDY,
              file));
    }
  }

  /** Checks that the file with the vote or the voters is unchanged since a clean shutdown. */
  static void verifyUnchanged(Path group, String name) throws IOException {
    Path other = group.resolve(LogFiles.ENTRIES).resolve(name);
    if (Files.exists(file(group))
        && !checksum(other).equals(read(file(group)).get(2 + WITHOUT_CHECKSUM.indexOf(name)))) {
      throw DamageErrors.of(other, new IOException("it has changed since the manager stopped"));
    }
  }

  private static List<String> read(Path file) throws IOException {
    String content = new String(Files.readAllBytes(file), UTF_8);
    try {
      String text = TextChecksum.verify(content);
      if (text.equals(content)) {
        throw new IOException("it has no checksum");
      }
      return text.lines().toList();
    } catch (IOException damage) {
      throw new CorruptDataException(
          file
              + " is damaged: "
              + damage.getMessage()
              + ". It records only where the log ended, so delete this file",
          damage);
    }
  }

  private static String checksum(Path file) throws IOException {
    return Files.exists(file) ? TextChecksum.of(Files.readAllBytes(file)) : "none";
  }
}
