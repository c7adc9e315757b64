package io.swarm4j.raft.internal.ratis;

import java.lang.Thread.UncaughtExceptionHandler;
import org.apache.ratis.util.ExitUtils;

/**
 * Keeps Ratis from ending the host's JVM, from taking over its handler of uncaught exceptions, and
 * from filling its log.
 *
 * <p>Ratis calls {@code System.exit} on fatal errors, and sets the handler when {@link ExitUtils}
 * is loaded; so it is loaded here, before all else.
 */
public final class HostGuard {

  static {
    QuietLoggers.set();
    UncaughtExceptionHandler ofTheHost = Thread.getDefaultUncaughtExceptionHandler();
    try {
      ExitUtils.disableSystemExit();
      ExitUtils.setTerminateOnUncaughtException(false);
    } finally {
      Thread.setDefaultUncaughtExceptionHandler(ofTheHost);
    }
  }

  private HostGuard() {}

  /** Sees to it that the guard stands, also after the host has set its logging up anew. */
  public static void raise() {
    QuietLoggers.set();
    ExitUtils.clear();
  }
}
