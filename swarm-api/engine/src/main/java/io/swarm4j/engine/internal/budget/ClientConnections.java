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
 * Shares the connections and the upload buffers of a {@link ClientBudget} among clients.
 *
 * <p>A connection belongs to its remote address until a request on it has been authenticated, and
 * to that request's scope afterwards. The operator's connections leave the budget. When the budget
 * is used up, the owner that holds the most loses a connection. Thread-safe; connections are closed
 * outside the lock.
 */
public final class ClientConnections {
  private static final Logger LOG = LoggerFactory.getLogger(ClientConnections.class);

  /**
   * A scope at its limit gets a new connection in exchange for one that was idle for this long. A
   * client that leaks connections faster is refused, which spares the manager the handshakes.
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
   * Counts a connection that was just accepted, and closes another if the budget requires it.
   *
   * @param closer closes the new connection; must not block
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

  /** Returns the connection that was idle for the longest time, or else the newest one. */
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

  /** The share of one connection in the budget. */
  public final class Connection {
    private final Runnable closer;

    /** Null for a connection of the operator, and for a closed connection. */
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
        byOwner.computeIfPresent(
            owner, (key, all) -> all.remove(this) && all.isEmpty() ? null : all);
      }
      owner = closed ? null : newOwner;
      if (owner != null) {
        count++;
        byOwner.computeIfAbsent(owner, key -> new LinkedHashSet<>()).add(this);
      }
    }

    /** Takes the connection out of the budget. */
    public void belongsToOperator() {
      synchronized (ClientConnections.this) {
        moveTo(null);
      }
    }

    /**
     * Counts the connection for a scope.
     *
     * @return false if the connection is closed, for example because the scope has too many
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
     * Reserves room for a request body. If there is none, an unfinished upload of an owner that
     * holds more is disconnected, so slow uploads cannot keep the room from other scopes.
     *
     * @param bytes the size of the body so far
     * @return false if the request has to be refused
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

    /** Notes that a whole request has arrived and is being answered. */
    public void busy() {
      synchronized (ClientConnections.this) {
        busy = true;
        since = nanoTime.getAsLong();
      }
    }

    /** Notes that the answer is complete, and releases the room of the request body. */
    public void idle() {
      synchronized (ClientConnections.this) {
        busy = false;
        since = nanoTime.getAsLong();
        uploads.remove(this);
      }
    }

    /** Releases everything that the connection holds. Idempotent. */
    public void closed() {
      synchronized (ClientConnections.this) {
        closed = true;
        moveTo(null);
        uploads.remove(this);
      }
    }
  }
}
