package io.swarm4j.engine.internal.budget;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the limits of a {@link ClientBudget} on client connections and on buffered request
 * bodies.
 *
 * <p>Each connection is charged to an owner. The owner is the client's IP address until a request
 * on the connection has been authenticated, and the scope of that request afterwards. The
 * connections of operators are not counted. When a total limit is exceeded, a connection of the
 * owner that uses the most is closed.
 *
 * <p>This class is thread-safe. It closes connections without holding its lock.
 */
public final class ClientConnections {
  private static final Logger LOG = LoggerFactory.getLogger(ClientConnections.class);

  /**
   * How long a connection must have been idle before it is closed to make room for a new connection
   * of the same scope. If a scope is at its limit and has no such connection, the new connection is
   * rejected. This saves the manager the TLS handshakes of a client that leaks connections quickly.
   */
  private static final long FORGOTTEN_NANOS = Duration.ofSeconds(30).toNanos();

  private static final long WARNING_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

  private final ClientBudget budget;
  private final LongSupplier nanoTime;
  private final Map<String, Set<Connection>> byOwner = new HashMap<>();
  private final Set<Connection> uploads = new LinkedHashSet<>();
  private int count;
  private long warnedAt;

  public ClientConnections(ClientBudget budget, LongSupplier nanoTime) {
    this.budget = budget;
    this.nanoTime = nanoTime;
    this.warnedAt = nanoTime.getAsLong() - WARNING_INTERVAL_NANOS;
  }

  /**
   * Registers a connection that the server has just accepted. If this exceeds the total limit, one
   * connection of the address or scope with the most connections is closed.
   *
   * @param closer closes the new connection, and must not block
   */
  public Connection accept(String address, Runnable closer) {
    Connection accepted = new Connection(closer);
    Connection surplus = null;
    synchronized (this) {
      accepted.moveTo("address " + address);
      if (count > budget.connections()) {
        surplus =
            leastNeeded(Collections.max(byOwner.values(), Comparator.comparingInt(Set::size)));
        drop(surplus, "all clients may have " + budget.connections() + " connections");
      }
    }
    close(surplus);
    return accepted;
  }

  /** Registers a connection that is known to be an operator's, and therefore displaces no other. */
  public Connection acceptOperator(Runnable closer) {
    return new Connection(closer);
  }

  /**
   * Selects the connection to close. This is the connection that has been idle the longest or, if
   * all are busy, the one whose request arrived last.
   */
  private static Connection leastNeeded(Set<Connection> connections) {
    return connections.stream()
        .min(
            Comparator.comparing((Connection each) -> each.busy)
                .thenComparingLong(each -> each.busy ? -each.since : each.since))
        .orElseThrow();
  }

  private void drop(Connection connection, String limit) {
    long now = nanoTime.getAsLong();
    if (now - warnedAt >= WARNING_INTERVAL_NANOS) {
      warnedAt = now;
      LOG.warn(
          "A connection of {} is closed, because {}. Close unused connections in the client, or"
              + " give this manager more heap and a higher limit on open files.",
          connection.owner,
          limit);
    }
    connection.closed();
  }

  private static void close(@Nullable Connection connection) {
    if (connection != null) {
      connection.closer.run();
    }
  }

  private long uploadsOf(@Nullable String owner) {
    return uploads.stream()
        .filter(each -> Objects.equals(each.owner, owner))
        .mapToLong(each -> each.uploaded)
        .sum();
  }

  /**
   * The accounting entry of one client connection. It tracks to whom the connection is charged,
   * whether it is busy, and the size of its request body.
   */
  public final class Connection {
    private final Runnable closer;

    /**
     * The IP address or scope to which this connection is charged, or null if the connection
     * belongs to an operator or is closed.
     */
    private @Nullable String owner;

    private boolean closed;
    private boolean busy;
    private long since = nanoTime.getAsLong();
    private long uploaded;

    private Connection(Runnable closer) {
      this.closer = closer;
    }

    private void moveTo(@Nullable String newOwner) {
      if (owner != null) {
        count--;
        byOwner.computeIfPresent(owner, (_, all) -> all.remove(this) && all.isEmpty() ? null : all);
      }
      owner = closed ? null : newOwner;
      if (owner != null) {
        count++;
        byOwner.computeIfAbsent(owner, _ -> new LinkedHashSet<>()).add(this);
      }
    }

    /** Marks this connection as an operator's, so that it no longer counts against any limit. */
    public void belongsToOperator() {
      synchronized (ClientConnections.this) {
        moveTo(null);
      }
    }

    /**
     * Charges this connection to a scope. If the scope then has too many connections, either this
     * connection or one that has been idle for a long time is closed.
     *
     * @return false if this connection is closed, for example because the scope has too many
     *     connections
     */
    public boolean belongsTo(String scope) {
      String newOwner = "scope " + (scope.isEmpty() ? "(default)" : scope);
      Connection surplus = null;
      boolean open;
      synchronized (ClientConnections.this) {
        moveTo(newOwner);
        Set<Connection> all = byOwner.getOrDefault(newOwner, Set.of());
        if (all.size() > budget.connectionsOfScope()) {
          Connection oldest = leastNeeded(all);
          boolean forgotten =
              !oldest.busy && nanoTime.getAsLong() - oldest.since >= FORGOTTEN_NANOS;
          surplus = forgotten ? oldest : this;
          drop(surplus, "a scope may have " + budget.connectionsOfScope() + " connections");
        }
        open = !closed;
      }
      close(surplus);
      return open;
    }

    /**
     * Reserves buffer space for the request body that this connection is receiving. If the space is
     * exhausted, this method closes an unfinished upload of an address or scope that uses more
     * space than this connection's owner. Slow uploads therefore cannot block other scopes.
     *
     * @param bytes the size of the body so far
     * @return false if the request must be rejected
     */
    public boolean upload(long bytes) {
      List<Connection> surplus = new ArrayList<>();
      boolean fits = true;
      synchronized (ClientConnections.this) {
        if (closed) {
          return false;
        }
        uploaded = bytes;
        uploads.add(this);
        while (fits
            && uploads.stream().mapToLong(each -> each.uploaded).sum() > budget.uploadBytes()) {
          Connection larger =
              uploads.stream()
                  .filter(each -> !each.busy && uploadsOf(each.owner) > uploadsOf(owner))
                  .max(Comparator.comparingLong(each -> uploadsOf(each.owner)))
                  .orElse(null);
          if (larger == null) {
            uploads.remove(this);
            fits = false;
          } else {
            drop(larger, "all clients may upload " + budget.uploadBytes() + " bytes at a time");
            surplus.add(larger);
          }
        }
      }
      surplus.forEach(ClientConnections::close);
      return fits;
    }

    /**
     * Marks this connection as busy, because a complete request has arrived and is being handled.
     */
    public void busy() {
      synchronized (ClientConnections.this) {
        busy = true;
        since = nanoTime.getAsLong();
      }
    }

    /**
     * Marks this connection as idle because its response is complete, and releases the space that
     * was reserved for the request body.
     */
    public void idle() {
      synchronized (ClientConnections.this) {
        busy = false;
        since = nanoTime.getAsLong();
        uploads.remove(this);
      }
    }

    /**
     * Records that this connection is closed, so that neither it nor its request body counts
     * against the limits any longer. This method is idempotent.
     */
    public void closed() {
      synchronized (ClientConnections.this) {
        closed = true;
        moveTo(null);
        uploads.remove(this);
      }
    }
  }
}
