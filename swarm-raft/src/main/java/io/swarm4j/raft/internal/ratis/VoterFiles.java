package io.swarm4j.raft.internal.ratis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.os.internal.DirectorySync;
import io.swarm4j.os.internal.SafeFile;
import io.swarm4j.store.internal.TextChecksum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Base64;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a member's voters on disk after the log entry that names them has been compacted.
 *
 * <p>Ratis stores that entry in {@code raft-meta.conf}. If the write fails, Ratis can leave the
 * file empty or outdated. This class therefore checks each write, and keeps a copy with a checksum.
 * The copy is in the folder that earlier versions empty at their start, so a version that does not
 * update the copy cannot leave an outdated one behind.
 */
public final class VoterFiles {
  public static final String NAME = "raft-meta.conf";

  private VoterFiles() {}

  public static Path original(Path group) {
    return group.resolve("current").resolve(NAME);
  }

  public static Path copy(Path group) {
    return group.resolve("tmp").resolve("voters");
  }

  /**
   * Deletes the list of founders that Ratis writes when it starts without stored voters. With that
   * list, Ratis would refuse other founders, although only the member's own files decide who the
   * founders are. Version 0.12.0 also refuses a directory with that file.
   */
  public static void deleteFounders(Path group) throws IOException {
    for (String name : List.of("raft-meta.bootstrap", "raft-meta.bootstrap.tmp")) {
      Files.deleteIfExists(original(group).resolveSibling(name));
    }
  }

  /** Returns the newer configuration entry of the two files, or null if neither is intact. */
  public static @Nullable LogEntryProto read(Path group) throws IOException {
    LogEntryProto original = readOriginal(group);
    LogEntryProto copy = readCopy(group);
    return copy == null || (original != null && original.getIndex() > copy.getIndex())
        ? original
        : copy;
  }

  /** Returns the configuration entry that Ratis would load, or null if there is none. */
  public static @Nullable LogEntryProto readOriginal(Path group) throws IOException {
    return Files.notExists(original(group)) ? null : parse(Files.readAllBytes(original(group)));
  }

  private static @Nullable LogEntryProto readCopy(Path group) throws IOException {
    if (Files.notExists(copy(group))) {
      return null;
    }
    String content = new String(Files.readAllBytes(copy(group)), UTF_8);
    try {
      return parse(Base64.getDecoder().decode(TextChecksum.verify(content)));
    } catch (IOException | IllegalArgumentException damaged) {
      return null;
    }
  }

  private static @Nullable LogEntryProto parse(byte[] bytes) {
    try {
      LogEntryProto entry = LogEntryProto.parseFrom(bytes);
      return entry.hasConfigurationEntry() ? entry : null;
    } catch (IOException damaged) {
      return null;
    }
  }

  /**
   * Stores a configuration entry. Writes nothing to a file that has the entry's content already.
   * While the member runs, the caller must hold the monitor of its {@code RaftStorage}.
   */
  public static void store(Path group, LogEntryProto entry) throws IOException {
    storeCopy(group, entry);
    if (!entry.equals(readOriginal(group))) {
      // The file is staged elsewhere, because Ratis may be using the usual temporary name.
      Path staged = copy(group).resolveSibling(NAME);
      SafeFile.write(staged, entry.toByteArray());
      Files.move(staged, original(group), StandardCopyOption.ATOMIC_MOVE);
      DirectorySync.sync(group.resolve("current"));
    }
  }

  /**
   * Updates the copy. Each leader repeats the voters in a new entry, which is skipped so that an
   * election needs no further sync. An entry without a term came with a snapshot, and may be
   * uncommitted.
   */
  static void storeCopy(Path group, LogEntryProto entry) throws IOException {
    LogEntryProto stored = readCopy(group);
    if (stored != null
        && (stored.equals(entry)
            || (stored.getTerm() > 0
                && entry.getTerm() > 0
                && stored.getConfigurationEntry().equals(entry.getConfigurationEntry())))) {
      return;
    }
    Files.createDirectories(group.resolve("tmp"));
    String text = Base64.getEncoder().encodeToString(entry.toByteArray());
    SafeFile.write(copy(group), (TextChecksum.line(text) + text).getBytes(UTF_8));
    DirectorySync.sync(group);
  }
}
