package io.swarm4j.docker.internal.container;

import org.jspecify.annotations.Nullable;

/**
 * A handle for a log reading that may begin later, once the container has started. The handle can
 * be closed before the reading begins. This class is thread-safe.
 */
final class LateReading implements AutoCloseable {
  private @Nullable ContainerLogReading reading;
  private boolean closed;

  synchronized void begin(ContainerLogReading newReading) {
    if (!closed) {
      reading = newReading;
      newReading.start();
    }
  }

  @Override
  public void close() {
    ContainerLogReading open;
    synchronized (this) {
      closed = true;
      open = reading;
    }
    if (open != null) {
      // This is called outside the lock, because it may wait for a line that is being delivered.
      open.close();
    }
  }
}
