package io.swarm4j.docker.internal.container;

import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import java.util.function.Consumer;

/**
 * Pauses and resumes one task's container for the node. A container that somebody else has paused
 * is left as it is.
 *
 * <p>The callers state what they {@linkplain #want want}, and each call of {@link #apply} brings
 * the engine to the latest wish. Calls may therefore be repeated, and may overtake each other. This
 * class is thread-safe.
 */
public final class ContainerPause {
  private final EngineConnection engine;
  private final Consumer<Boolean> notes;
  private volatile boolean wanted;

  /** Whether the node may have paused the container. */
  private volatile boolean own;

  /** Whether a request to pause has got no response, and may yet take effect. */
  private boolean unanswered;

  /**
   * Creates the object for a container that the node has not paused.
   *
   * @param notes is told before the node pauses the container, and after it has resumed it
   */
  ContainerPause(EngineConnection engine, Consumer<Boolean> notes) {
    this.engine = engine;
    this.notes = notes;
  }

  void want(boolean paused) {
    wanted = paused;
  }

  /** Takes over the pause that a former process of the node has left. */
  public void adopt() {
    own = true;
  }

  /** Checks whether the node may have paused the container. */
  public boolean isOwn() {
    return own;
  }

  /** Checks whether a container that the engine shows as paused must be resumed. */
  public boolean isOverdue() {
    return own && !wanted;
  }

  /** Pauses or resumes the container as wanted, and returns true. This method blocks. */
  synchronized boolean apply(String container) {
    boolean pauses = wanted;
    if (!pauses && !own) {
      return true;
    }
    boolean paused =
        Boolean.TRUE.equals(new EngineContainers(engine).inspect(container).getState().getPaused());
    if (pauses && !paused) {
      note(true);
      try {
        engine.calls().pauseContainerCmd(container).exec();
      } catch (RuntimeException failure) {
        unanswered |= EngineFailures.isOutage(failure);
        throw failure;
      }
    } else if (!pauses) {
      if (paused) {
        engine.calls().unpauseContainerCmd(container).exec();
        unanswered = false;
      }
      note(unanswered);
    }
    return true;
  }

  private void note(boolean paused) {
    own = paused;
    notes.accept(paused);
  }
}
