package io.swarm4j.raft;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.UnknownLevelException;
import io.swarm4j.raft.internal.ratis.GroupFolders;
import io.swarm4j.store.CorruptDataException;
import io.swarm4j.store.NewerDataException;
import io.swarm4j.store.internal.TextChecksum;
import io.swarm4j.store.seal.FileErrors;
import io.swarm4j.store.seal.SafeFile;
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
 * Says whose log a directory holds: the manager's identity, its group, and the group's founders if
 * it is one of them, and the feature level of its state, each on a line.
 *
 * @param id the manager
 * @param group its group
 * @param founders the managers that made up the group at first; a founder that was stopped before
 *     its first entry has to know them
 * @param featureLevel what reads the log must know: see {@link FeatureLevel}
 */
record MemberFile(String id, UUID group, List<String> founders, int featureLevel) {
  private static final String NAME = "member";

  /** What a first start that was cut short leaves, besides an empty group. */
  private static final Pattern OF_A_NEW_ONE = Pattern.compile("data-keys.*|member\\.tmp");

  /** Of a log that is new. */
  MemberFile(String id, UUID group, List<String> founders) {
    this(id, group, founders, FeatureLevel.FIRST);
  }

  /**
   * What a directory says, if it is a manager's at all. The file is written once Ratis has made its
   * storage, and before that gets a vote or an entry; so neither is there without the other.
   *
   * @throws CorruptDataException if it is damaged, or missing beside a log
   */
  static Optional<MemberFile> read(Path directory) {
    Path file = directory.resolve(NAME);
    try {
      if (!Files.exists(file)) {
        for (Path folder : FileTrees.list(directory)) {
          if (GroupFolders.isOne(folder) && LogFiles.holdsData(folder)) {
            throw Damage.missing(file.toString());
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
              + " each; the group id is the name of the folder beside it",
          damaged);
    }
  }

  private static String verified(Path file) throws IOException {
    String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    try {
      return TextChecksum.verify(text);
    } catch (IOException damage) {
      throw Damage.of(file, damage);
    }
  }

  /** Whether the file is known not to be there; one that cannot be read just now is not missing. */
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
      SafeFile.write( // earlier versions read lines by position, so the checksum comes last
          directory.resolve(NAME),
          (text + TextChecksum.line(text)).getBytes(StandardCharsets.UTF_8));
    } catch (IOException failed) {
      throw new UnavailableException(
          "the log of manager "
              + id
              + " cannot be kept in "
              + directory
              + ": "
              + FileErrors.reason(failed, directory),
          failed);
    }
  }

  /**
   * Verifies that a directory is this manager's, or new. Changes nothing.
   *
   * @return what the directory says, with the founders of its first time; empty if it is new
   * @throws ConflictException if it belongs to another manager or group
   * @throws NewerDataException if only a newer version reads it
   */
  Optional<MemberFile> verify(Path directory) throws IOException {
    Optional<MemberFile> found = read(directory);
    if (found.isEmpty()) {
      for (Path file : FileTrees.list(directory)) {
        if (!OF_A_NEW_ONE.matcher(FileTrees.name(file)).matches() && !GroupFolders.isOne(file)) {
          throw Damage.unknown(file);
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

  /** Notes the feature level of the state, unless the directory says so already. */
  static void reached(Path directory, int level) {
    read(directory)
        .filter(present -> present.featureLevel < level)
        .map(present -> new MemberFile(present.id, present.group, present.founders, level))
        .ifPresent(raised -> raised.write(directory));
  }
}
