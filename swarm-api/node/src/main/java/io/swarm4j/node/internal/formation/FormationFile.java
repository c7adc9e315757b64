package io.swarm4j.node.internal.formation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.formation.internal.MemberList;
import io.swarm4j.formation.internal.Standing.Phase;
import io.swarm4j.os.internal.SafeFile;
import io.swarm4j.store.internal.TextChecksum;
import io.swarm4j.store.internal.file.StorageException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/**
 * The file in which a manager saves how far it has got in forming a cluster with the other
 * configured managers. The file also holds the list of managers that was used.
 *
 * <p>If a node has swarm state but this file is missing, the cluster is assumed to be completely
 * formed. This ensures that the node's state is never discarded.
 *
 * @param directory the node's data directory
 */
public record FormationFile(Path directory) {
  public static final String NAME = "cluster.properties";

  /**
   * Returns the saved phase, which is {@link Phase#ENTERING}, {@link Phase#FORMING} or {@link
   * Phase#FORMED}. A missing file means {@code FORMED}.
   */
  public Phase phase() {
    return switch (read().getProperty("phase", "")) {
      case "ENTERING" -> Phase.ENTERING;
      case "FORMING" -> Phase.FORMING;
      default -> Phase.FORMED;
    };
  }

  /** Returns whether the saved member list is the same as {@code members}. */
  public boolean hasList(MemberList members) {
    return members.toString().equals(read().getProperty("members"));
  }

  /** Checks whether the saved list is {@code members}, or the same DNS name with another number. */
  public boolean hasSameCluster(MemberList members) {
    return hasList(members)
        || (members.dns()
            && read().getProperty("members", "").endsWith(" at " + members.entries().getFirst()));
  }

  /** Checks whether the last save was that of {@link #saveJoinOfFormedSwarm}. */
  public boolean joinsFormedSwarm() {
    return read().containsKey("formed");
  }

  /** Saves the phase {@link Phase#ENTERING} for a swarm that is in use, and cannot be abandoned. */
  public void saveJoinOfFormedSwarm(MemberList members) {
    save(Phase.ENTERING, members, "formed=true\n");
  }

  public void save(Phase phase, MemberList members) {
    save(phase, members, "");
  }

  private void save(Phase phase, MemberList members, String more) {
    String text = "phase=" + phase + "\nmembers=" + members + "\n" + more;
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
              + "; if this member has been part of a formed cluster, delete the file; otherwise"
              + " move the data directory aside",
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
