package io.swarm4j.raft.internal.ratis;

import java.lang.reflect.Method;
import java.util.logging.Level;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the log level of Ratis to ERROR, to keep routine messages out of the application's log.
 * Ratis logs several hundred lines for each manager that starts, and warnings with stack traces for
 * each manager that stops.
 *
 * <p>Swarm4J logs the relevant events itself. If the application has set a level for the Ratis
 * logger, that level is kept.
 */
final class QuietLoggers {
  private static final String RATIS = "org.apache.ratis";
  private static final String SIMPLE = "org.slf4j.simpleLogger.log." + RATIS;

  /**
   * A strong reference to the Ratis logger. {@code java.util.logging} loses the level of a logger
   * that is garbage-collected.
   */
  private static final java.util.logging.Logger HELD = java.util.logging.Logger.getLogger(RATIS);

  private QuietLoggers() {}

  /**
   * Sets the log level of Ratis, unless the application has set it. Must be called before any Ratis
   * class is loaded.
   */
  static void set() {
    if (HELD.getLevel() == null) {
      HELD.setLevel(Level.SEVERE);
    }
    if (System.getProperty(SIMPLE) == null) {
      // slf4j-simple reads this property when it creates a logger.
      System.setProperty(SIMPLE, "error");
    }
    Logger logger = LoggerFactory.getLogger(RATIS);
    try {
      switch (logger.getClass().getName()) {
        case "ch.qos.logback.classic.Logger" -> logback(logger);
        case "org.apache.logging.slf4j.Log4jLogger" -> log4j(logger.getClass().getClassLoader());
        default -> {
          // Leaves the log level unchanged if the backend is neither Logback nor Log4j.
        }
      }
    } catch (ReflectiveOperationException | LinkageError other) {
      logger.debug("the log level of Ratis could not be set", other);
    }
  }

  private static void logback(Logger logger) throws ReflectiveOperationException {
    Class<?> type = logger.getClass();
    Method get = type.getMethod("getLevel");
    if (get.invoke(logger) == null) {
      Class<?> level = get.getReturnType();
      type.getMethod("setLevel", level).invoke(logger, level.getField("ERROR").get(null));
    }
  }

  private static void log4j(ClassLoader loader) throws ReflectiveOperationException {
    Class<?> context = Class.forName("org.apache.logging.log4j.core.LoggerContext", true, loader);
    Object present = context.getMethod("getContext", boolean.class).invoke(null, false);
    Object settings = context.getMethod("getConfiguration").invoke(present);
    Object nearest =
        settings.getClass().getMethod("getLoggerConfig", String.class).invoke(settings, RATIS);
    if (!RATIS.equals(nearest.getClass().getMethod("getName").invoke(nearest))) {
      Class<?> level = Class.forName("org.apache.logging.log4j.Level", true, loader);
      Class.forName("org.apache.logging.log4j.core.config.Configurator", true, loader)
          .getMethod("setLevel", String.class, level)
          .invoke(null, RATIS, level.getField("ERROR").get(null));
    }
  }
}
