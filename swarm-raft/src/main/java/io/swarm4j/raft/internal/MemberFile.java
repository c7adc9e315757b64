package io.swarm4j.raft.internal;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.UnknownLevelException;
import io.swarm4j.os.internal.FileErrors;
import io.swarm4j.os.internal.SafeFile;
import io.swarm4j.raft.internal.ratis.GroupFolders;
import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.NewerDataException;
import io.swarm4j.store.internal.TextChecksum;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The {@code member} file, which records the manager to which a log directory belongs. Each
 * component is stored on its own line.
 *
 * @param id the id of the manager
 * @param group the id of the manager's Raft group
 * @param founders the initial members of the group, or an empty list if this manager joined later.
 *     An initial member needs the list to restart if it was stopped before it wrote its first log
 *     entry
 * @param featureLevel the {@link FeatureLevel} that a version of Swarm4J must support to read the
 *     log
 */
record MemberFile(String id, UUID group, List<String> founders, int featureLevel) {
  private static final String NAME = "member";

  /**
   * Matches the files that may remain if a manager's first start is interrupted. A directory with
   * only these files and an empty Raft group directory still counts as new.
   */
  private static final Pattern FIRST_START_FILES =
      Pattern.compile("data-keys.*|member\\.tmp|lock(-.*)?");

  /** Creates the member file for a new log, at the first feature level. */
  MemberFile(String id, UUID group, List<String> founders) {
    this(id, group, founders, FeatureLevel.FIRST);
  }

  /**
   * Reads the member file of a directory, or returns an empty optional if the directory does not
   * belong to a manager.
   *
   * <p>The file is written after Ratis has created its storage and before the first vote or entry.
   * A log with data therefore always has a member file, and a member file always has storage.
   *
   * @throws CorruptDataException if the file is damaged, or is missing although the directory
   *     contains a log
   */
  static Optional<MemberFile> read(Path directory) {
    Path file = directory.resolve(NAME);
    try {
      if (!Files.exists(file)) {
        for (Path folder : FileTrees.list(directory)) {
          if (GroupFolders.isGroupFolder(folder) && LogFiles.holdsData(folder)) {
            throw DamageErrors.missing(file.toString());
          }
        }
        return Optional.empty();
      }
      String[] lines = verified(file).split("\n", -1);
      List<String> founders = lines[2].isEmpty() ? List.of() : List.of(lines[2].split(" "));
      int level = lines[3].isEmpty() ? FeatureLevel.FIRST : Integer.parseInt(lines[3]);
      return Optional.of(new MemberFile(lines[0], UUID.fromString(lines[1]), founders, level));
    } catch (IOException failed) {
      throw new UnavailableException(
          file + " cannot be read: " + FileErrors.reason(failed, file), failed);
    } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException damaged) {
      throw new CorruptDataException(
          file
              + " is damaged: expected a node id, a group id and the founders' node ids, one line"
              + " each; the group id is the name of the folder beside it. "
              + DamageErrors.REMEDY,
          damaged);
    }
  }

  private static String verified(Path file) throws IOException {
    String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    try {
      return TextChecksum.verify(text);
    } catch (IOException damage) {
      throw DamageErrors.of(file, damage);
    }
  }

  /**
   * Returns whether the member file definitely does not exist. A file that is temporarily
   * inaccessible does not count as missing.
   */
  static boolean isMissing(Path directory) {
    return Files.notExists(directory.resolve(NAME));
  }

  void write(Path directory) {
    try {
      Files.createDirectories(directory);
      String text =
          String.join(
              "\n",
              id,
              group.toString(),
              String.join(" ", founders),
              String.valueOf(featureLevel),
              "");
      // Puts the checksum on the last line, because earlier versions of Swarm4J identify the other
      // lines by their position.
      SafeFile.write(
          directory.resolve(NAME),
          (text + TextChecksum.line(text)).getBytes(StandardCharsets.UTF_8));
    } catch (IOException failed) {
      throw new UnavailableException(
          "the log of manager "
              + id
              + " cannot be stored in "
              + directory
              + ": "
              + FileErrors.reason(failed, directory),
          failed);
    }
  }

  /**
   * Checks that a log directory either belongs to this manager or is new. Does not modify any file.
   *
   * @return the member file that is stored in the directory, or an empty optional if the directory
   *     is new. The stored file has the original list of the Raft group's initial members
   * @throws ConflictException if the directory belongs to another manager or group
   * @throws NewerDataException if only a newer version can read the directory
   */
  Optional<MemberFile> verify(Path directory) throws IOException {
    Optional<MemberFile> found = read(directory);
    if (found.isEmpty()) {
      for (Path file : FileTrees.list(directory)) {
        if (!FIRST_START_FILES.matcher(FileTrees.name(file)).matches()
            && !GroupFolders.isGroupFolder(file)) {
          throw DamageErrors.unknown(file);
        }
      }
      return found;
    }
    MemberFile present = found.get();
    if (!present.id.equals(id) || !present.group.equals(group)) {
      throw new ConflictException(
          String.format(
              Locale.ROOT,
              "%s holds the log of manager %s in group %s, not of manager %s in group %s; use"
                  + " another directory",
              directory,
              present.id,
              present.group,
              id,
              group));
    }
    if (present.featureLevel > FeatureLevel.LATEST) {
      UnknownLevelException newer = new UnknownLevelException(present.featureLevel);
      throw new NewerDataException(directory + ": " + newer.getMessage(), newer);
    }
    return found;
  }

  /**
   * Raises the feature level in the directory's member file to {@code level}, unless it is already
   * at least that high.
   */
  static void raiseFeatureLevel(Path directory, int level) {
    read(directory)
        .filter(present -> present.featureLevel < level)
        .map(present -> new MemberFile(present.id, present.group, present.founders, level))
        .ifPresent(raised -> raised.write(directory));
  }
}
