package io.swarm4j.raft.internal.ratis;

import java.lang.reflect.Method;
import java.util.logging.Level;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps what libraries say of their ordinary life out of the host's log: Ratis alone writes some
 * hundred lines for each manager that starts, and warnings with stack traces for each that ends.
 *
 * <p>What concerns the swarm is logged by the swarm. A host that gives one of these loggers a level
 * of its own gets what it asks for.
 */
final class QuietLoggers {
  private static final String RATIS = "org.apache.ratis";
  private static final String SIMPLE = "org.slf4j.simpleLogger.log." + RATIS;

  /** Held, since the platform forgets levels of loggers that are not referenced. */
  private static final java.util.logging.Logger HELD = java.util.logging.Logger.getLogger(RATIS);

  private QuietLoggers() {}

  /** Before any class of Ratis is loaded. */
  static void set() {
    if (HELD.getLevel() == null) {
      HELD.setLevel(Level.SEVERE);
    }
    if (System.getProperty(SIMPLE) == null) {
      System.setProperty(SIMPLE, "error"); // read when a logger is made
    }
    Logger logger = LoggerFactory.getLogger(RATIS);
    try {
      switch (logger.getClass().getName()) {
        case "ch.qos.logback.classic.Logger" -> logback(logger);
        case "org.apache.logging.slf4j.Log4jLogger" -> log4j(logger.getClass().getClassLoader());
        default -> {
          // an unknown one shows what it is told to
        }
      }
    } catch (ReflectiveOperationException | LinkageError other) {
      logger.debug("its level cannot be set", other);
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
