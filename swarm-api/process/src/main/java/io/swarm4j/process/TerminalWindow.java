package io.swarm4j.process;

import io.swarm4j.agent.TerminalSize;
import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.time.Loop;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies size changes to the terminal of a command. A size that is set before the terminal exists
 * is applied as soon as it does. Thread-safe; methods do not block.
 */
final class TerminalWindow {
  private static final Logger LOG = LoggerFactory.getLogger(TerminalWindow.class);
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final Loop loop;
  private final BlockingWork work;
  private final Object applying = new Object();
  private volatile @Nullable Process process;
  private volatile @Nullable TerminalSize wanted;

  /** Creates the window for a command that has not started yet. */
  TerminalWindow(Loop loop, BlockingWork work) {
    this.loop = loop;
    this.work = work;
  }

  /**
   * Records the process that now runs in the terminal. If a terminal size was requested before the
   * process started, that size is applied now.
   */
  void commandStarted(Process started) {
    process = started;
    if (wanted != null) {
      attempt();
    }
  }

  /** Requests a new size for the terminal, which is applied asynchronously. */
  void resize(TerminalSize size) {
    wanted = size;
    if (process != null) {
      attempt();
    }
  }

  private void attempt() {
    try {
      work.execute(this::apply);
    } catch (RejectedExecutionException closed) {
      LOG.debug("a terminal could not be resized, because the runtime is closed");
    }
  }

  private void apply() {
    Process shown = process;
    synchronized (applying) {
      // Read the size under the lock, so that an older size cannot be applied last.
      TerminalSize size = wanted;
      try {
        if (shown == null
            || size == null
            || !shown.isAlive()
            || PseudoTerminal.resize(shown, size)) {
          return;
        }
      } catch (IOException failed) {
        LOG.debug("a terminal could not be resized", failed);
        return;
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
        return;
      }
    }
    // Retry until the terminal exists or the command has exited.
    loop.schedule(PAUSE, this::attempt);
  }
}
