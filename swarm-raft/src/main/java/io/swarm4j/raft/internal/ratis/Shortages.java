package io.swarm4j.raft.internal.ratis;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.Trouble;
import io.swarm4j.store.internal.LogStoppedException;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.Optional;

/** Finds out whether a log has stopped because the JVM lacked threads, descriptors or memory. */
public final class Shortages {
  /** The direct memory that Ratis needs for its longest entry. */
  private static final int DIRECT_BYTES = 8 << 20;

  private Shortages() {}

  /** Returns the error of a log whose failure has a shortage among its causes. */
  public static Optional<UnavailableException> behind(String manager, Throwable failure) {
    return Trouble.ofShortage(failure, "manager " + manager + " takes no part in the swarm")
        .map(trouble -> new LogStoppedException(trouble, failure));
  }

  /**
   * Tries each resource, and returns the error for the first that is missing now. This explains a
   * failure whose cause Ratis has only logged. The method may block for a second.
   */
  public static Optional<UnavailableException> now(String manager, Time time) {
    try {
      time.newThreads("swarm-raft-" + manager + "-trial").newThread(() -> {}).start();
      Pipe pipe = Pipe.open();
      pipe.sink().close();
      pipe.source().close();
      var _ = ByteBuffer.allocateDirect(DIRECT_BYTES);
      return Optional.empty();
    } catch (IOException | OutOfMemoryError missing) {
      return behind(manager, missing);
    }
  }
}
