package io.swarm4j.programs.internal.agent;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The Java agent's settings, which the node's JVM passes in an environment variable so that other
 * users cannot read them.
 */
public final class Settings {
  /**
   * The name of the environment variable through which the node passes settings to the Java agent.
   * The value consists of these fields, separated by spaces: {@code PORT}, {@code TOKEN}, {@code
   * ADDRESS}, {@code MAPPED}, {@code RELAYED} and the host name.
   */
  public static final String VARIABLE = "SWARM4J_AGENT";

  /**
   * The address that a task's program must use to reach the host's 127.0.0.1. If the program
   * connects to 127.0.0.1 directly, it reaches its own task instead.
   */
  public static final String HOST_GATEWAY = "127.0.0.254";

  private static final String[] FIELDS =
      Objects.requireNonNull(System.getenv(VARIABLE), VARIABLE).split(" ", 6);

  /** The port of 127.0.0.1 on which the node's JVM answers the agent's requests. */
  static final int PORT = Integer.parseInt(FIELDS[0]);

  /** The secret with which the agent authenticates its connections to the node's JVM. */
  static final String TOKEN = FIELDS[1];

  /** The task's address, or 127.0.0.1 if the swarm has not assigned one. */
  static final String ADDRESS = FIELDS[2];

  /**
   * Whether all tasks listen on 127.0.0.1 instead of on addresses of their own. The task's address
   * in the swarm is then virtual and does not exist on the machine. Each port of that address is
   * mapped to a port of 127.0.0.1.
   */
  static final boolean MAPPED = Boolean.parseBoolean(FIELDS[3]);

  /**
   * Whether fault injection is enabled. If so, the Java agent asks the node's JVM where to connect
   * before every connection, so that the node can send the connection through a relay.
   */
  static final boolean RELAYED = Boolean.parseBoolean(FIELDS[4]);

  static final String HOST_NAME = FIELDS[5];

  /**
   * The service whose network this task shares through {@code network_mode}, or null. A connection
   * to a port of localhost that the program has not bound itself goes to that service.
   */
  static final @Nullable String NETWORK_HOST = System.getenv("SWARM_NETWORK_HOST");

  private Settings() {}
}
