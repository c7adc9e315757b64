package io.swarm4j.node.internal.formation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.formation.internal.MemberList;
import io.swarm4j.formation.internal.Standing.Phase;
import io.swarm4j.store.file.StorageException;
import io.swarm4j.store.internal.TextChecksum;
import io.swarm4j.store.seal.SafeFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/**
 * How far a member has come in forming its cluster, and with which list. A node that has a state
 * but not this file counts as formed: that state is never given up.
 *
 * @param directory the node's data directory
 */
public record FormationFile(Path directory) {
  public static final String NAME = "cluster.properties";

  /** {@link Phase#ENTERING}, {@link Phase#FORMING} or {@link Phase#FORMED}. */
  public Phase phase() {
    return switch (read().getProperty("phase", "")) {
      case "ENTERING" -> Phase.ENTERING;
      case "FORMING" -> Phase.FORMING;
      default -> Phase.FORMED;
    };
  }

  /** Whether the node has run with this list before. */
  public boolean hasList(MemberList members) {
    return members.toString().equals(read().getProperty("members"));
  }

  public void save(Phase phase, MemberList members) {
    String text = "phase=" + phase + "\nmembers=" + members + "\n";
    try {
      SafeFile.write(file(), (TextChecksum.line(text) + text).getBytes(UTF_8));
    } catch (IOException failed) {
      throw unusable(failed);
    }
  }

  public void delete() {
    try {
      Files.deleteIfExists(file());
    } catch (IOException failed) {
      throw unusable(failed);
    }
  }

  private Properties read() {
    Properties read = new Properties();
    try {
      if (Files.exists(file())) {
        read.load(new StringReader(TextChecksum.verify(Files.readString(file(), UTF_8))));
      }
      return read;
    } catch (IOException | IllegalArgumentException failed) {
      throw new StorageException(
          file()
              + " cannot be read: "
              + failed.getMessage()
              + "; if this member has been part of a formed cluster, delete the file, else empty the"
              + " data directory",
          failed);
    }
  }

  private Path file() {
    return directory.resolve(NAME);
  }

  private StorageException unusable(Exception cause) {
    return new StorageException(
        "cannot use " + file() + ": " + cause + "; free some space, or correct the permissions",
        cause);
  }
}
