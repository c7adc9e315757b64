package io.swarm4j.engine.internal.budget;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The resources that all clients except the operator may hold at one manager. Every limit follows
 * from the size of the heap and from the limit on open files. The rest of both is the reserve for
 * the swarm's state, the sessions of nodes and the operator.
 *
 * <p>{@link ClientConnections} enforces the limits on connections and uploads. The class {@code
 * Backlog} enforces the limit on buffered answers. When a limit is reached, both take from the
 * scope that holds the most, so a quiet scope is never locked out.
 *
 * @param connections the most connections of all scopes and of clients that are not identified yet
 * @param connectionsOfScope the most connections of one scope
 * @param streamsOfScope the most open requests and streams of one scope
 * @param uploadBytes the most bytes of large request bodies that are not answered yet
 * @param bufferedBytes the most heap that unread answers and the sources of streams may occupy
 */
public record ClientBudget(
    int connections,
    int connectionsOfScope,
    int streamsOfScope,
    long uploadBytes,
    long bufferedBytes) {
  /** The heap of an idle TLS connection with its session, rounded up. */
  private static final long CONNECTION_BYTES = 32 << 10;

  /** The least that a followed task log is charged. Each one may hold a socket to the engine. */
  private static final long BYTES_PER_FILE = 32 << 10;

  private static final Pattern OPEN_FILES = Pattern.compile("Max open files +(\\d{1,9}) ");

  /**
   * Returns the budget of this process.
   *
   * @param allConnections the server's limit on connections, the operator's included
   */
  public static ClientBudget ofThisProcess(int allConnections, long uploadBytes) {
    return of(Runtime.getRuntime().maxMemory(), openFileLimit(), allConnections, uploadBytes);
  }

  static ClientBudget of(long heapBytes, int openFiles, int allConnections, long uploadBytes) {
    long affordable = Math.min(heapBytes / 8 / CONNECTION_BYTES, openFiles / 3);
    int connections = (int) Math.max(1, Math.min(affordable, allConnections * 3L / 4));
    int ofScope = Math.max(connections / 4, Math.min((connections + 1) / 2, 128));
    return new ClientBudget(
        connections,
        ofScope,
        Math.min((ofScope + 1) / 2, 256),
        uploadBytes,
        Math.max(8 << 20, Math.min(heapBytes / 6, openFiles / 4 * BYTES_PER_FILE)));
  }

  /** Reads the limit from {@code /proc}, which is much faster than loading the management API. */
  private static int openFileLimit() {
    try {
      Matcher limit = OPEN_FILES.matcher(Files.readString(Path.of("/proc/self/limits")));
      return limit.find() ? Integer.parseInt(limit.group(1)) : Integer.MAX_VALUE;
    } catch (IOException notLinux) {
      return Integer.MAX_VALUE;
    }
  }
}
