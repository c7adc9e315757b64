package io.swarm4j.internal;

import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes resources in the reverse order of their registration. A failure to close a resource is
 * logged, not thrown.
 */
public final class Closeables implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Closeables.class);

  private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();

  /**
   * Registers {@code resource} to be closed before all resources that were registered earlier, and
   * returns it.
   */
  public <T extends AutoCloseable> T own(T resource) {
    resources.push(resource);
    return resource;
  }

  @Override
  public void close() {
    for (AutoCloseable next = resources.poll(); next != null; next = resources.poll()) {
      quietly(next);
    }
  }

  /** Closes a resource and logs any failure. Does nothing if the resource is null. */
  public static void quietly(@Nullable AutoCloseable resource) {
    try {
      if (resource != null) {
        resource.close();
      }
    } catch (Exception failed) {
      LOG.warn("{} could not be closed gracefully", resource, failed);
    }
  }
}
