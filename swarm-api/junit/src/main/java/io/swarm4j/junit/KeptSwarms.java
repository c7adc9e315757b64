package io.swarm4j.junit;

import io.swarm4j.os.internal.Closeables;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Keeps shared swarms from one execution of JUnit's launcher to the next, until the launcher's
 * session ends. Build tools start an execution for each class of a fork, and for each rerun. This
 * class is thread-safe.
 */
final class KeptSwarms implements AutoCloseable {
  private final Map<Object, SharedSwarm> idle = new ConcurrentHashMap<>();

  /** The use of a shared swarm by one execution. Closing it keeps or closes the swarm. */
  @SuppressWarnings("deprecation") // JUnit before 5.13 closes only a CloseableResource
  record Use(Object key, SharedSwarm swarm, @Nullable KeptSwarms session)
      implements AutoCloseable, ExtensionContext.Store.CloseableResource {
    @Override
    public void close() {
      if (session == null || !swarm.canBeKept() || session.idle.putIfAbsent(key, swarm) != null) {
        swarm.close();
      }
    }
  }

  /** Takes the swarm that an earlier execution has left under a key, or else starts one. */
  static Use take(Object key, ExtensionContext context, Supplier<SharedSwarm> start) {
    KeptSwarms session = ofSession(context);
    SharedSwarm kept = session == null ? null : session.idle.remove(key);
    return new Use(key, kept == null ? start.get() : kept, session);
  }

  /** Returns null before JUnit 5.13, which has no store for the session. */
  private static @Nullable KeptSwarms ofSession(ExtensionContext context) {
    try {
      return context
          .getStore(
              ExtensionContext.StoreScope.LAUNCHER_SESSION,
              ExtensionContext.Namespace.create(KeptSwarms.class))
          .getOrComputeIfAbsent(KeptSwarms.class, _ -> new KeptSwarms(), KeptSwarms.class);
    } catch (LinkageError olderJunit) {
      return null;
    }
  }

  @Override
  public void close() {
    Closeables.runAll(
        idle.values().stream().<Runnable>map(swarm -> swarm::close).toArray(Runnable[]::new));
  }
}
