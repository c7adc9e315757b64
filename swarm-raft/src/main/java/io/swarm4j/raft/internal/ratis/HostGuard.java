package io.swarm4j.raft.internal.ratis;

import java.lang.Thread.UncaughtExceptionHandler;
import org.apache.ratis.util.ExitUtils;

/**
 * Prevents Ratis from exiting the application's JVM, replacing its default uncaught exception
 * handler, and flooding its log.
 *
 * <p>Ratis calls {@code System.exit} on fatal errors, and installs its handler when {@link
 * ExitUtils} is loaded. This class therefore loads {@code ExitUtils} before Ratis is used, and
 * restores the application's handler.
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

  /**
   * Prevents Ratis from exiting the JVM or replacing the default uncaught exception handler. The
   * first call sets this up by initializing this class. Every call also sets Ratis's log level
   * again, in case the application has reconfigured its logging.
   */
  public static void install() {
    QuietLoggers.set();
    ExitUtils.clear();
  }
}
