package io.swarm4j.engine.internal.budget;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The limits on the resources that the clients of the Engine API may use on one manager. Operators
 * are exempt. The limits are derived from the heap size and the limit on open files. The remaining
 * heap and files are reserved for the swarm's state, the sessions of nodes, and operators.
 *
 * <p>{@link ClientConnections} enforces the limits on connections and uploads, and {@code
 * ResponseBufferLimiter} enforces the limit on buffered responses. When a limit is reached, both
 * classes close connections of the scope that uses the most, so a scope with little traffic is
 * never locked out.
 *
 * @param connections the maximum total number of connections, including those of clients that have
 *     not been authenticated yet
 * @param connectionsOfScope the maximum number of connections of one scope
 * @param streamsOfScope the maximum number of open requests and streams of one scope
 * @param uploadBytes the maximum total size of the large request bodies whose requests have not
 *     been answered yet
 * @param bufferedBytes the maximum heap usage of responses that clients have not read yet,
 *     including the buffers of the producers of streamed responses
 */
public record ClientBudget(
    int connections,
    int connectionsOfScope,
    int streamsOfScope,
    long uploadBytes,
    long bufferedBytes) {
  /** The heap usage of an idle TLS connection and its session, in bytes, rounded up. */
  private static final long CONNECTION_BYTES = 32 << 10;

  /**
   * The minimum number of buffered bytes that is charged for following one task's log. Each
   * followed log may hold a socket to the container engine, so this value converts the limit on
   * open files into a limit on buffered bytes.
   */
  private static final long BYTES_PER_FILE = 32 << 10;

  private static final Pattern OPEN_FILES = Pattern.compile("Max open files +(\\d{1,9}) ");

  /**
   * Computes the client limits from this process's maximum heap size and its limit on open files.
   *
   * @param allConnections the server's limit on all connections, including those of operators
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

  /**
   * Returns this process's limit on open files, or {@link Integer#MAX_VALUE} if it is unknown. The
   * limit is read from {@code /proc}, which is much faster than loading the JDK's management API.
   */
  private static int openFileLimit() {
    try {
      Matcher limit = OPEN_FILES.matcher(Files.readString(Path.of("/proc/self/limits")));
      return limit.find() ? Integer.parseInt(limit.group(1)) : Integer.MAX_VALUE;
    } catch (IOException notLinux) {
      return Integer.MAX_VALUE;
    }
  }
}
