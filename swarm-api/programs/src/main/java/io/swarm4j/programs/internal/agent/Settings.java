package io.swarm4j.programs.internal.agent;

import java.util.Objects;

/** What the parent tells the agent before it starts, in a variable that other users cannot read. */
public final class Settings {
  /** Has the fields below in their order, separated by blanks. */
  public static final String VARIABLE = "SWARM4J_AGENT";

  /** Stands for the machine's 127.0.0.1, which to a program is its own task. */
  public static final String HOST_GATEWAY = "127.0.0.254";

  private static final String[] FIELDS =
      Objects.requireNonNull(System.getenv(VARIABLE), VARIABLE).split(" ", 6);

  /** The port of 127.0.0.1 at which the parent answers. */
  static final int PORT = Integer.parseInt(FIELDS[0]);

  /** Shows the parent that a connection is the agent's. */
  static final String TOKEN = FIELDS[1];

  /** The task's address; 127.0.0.1 if the swarm has given it none. */
  static final String ADDRESS = FIELDS[2];

  /** Whether that address exists in the swarm alone, and ports of 127.0.0.1 stand for its ports. */
  static final boolean MAPPED = Boolean.parseBoolean(FIELDS[3]);

  /** Whether faults are switched on, so that the parent routes each connection. */
  static final boolean RELAYED = Boolean.parseBoolean(FIELDS[4]);

  static final String HOST_NAME = FIELDS[5];

  private Settings() {}
}
