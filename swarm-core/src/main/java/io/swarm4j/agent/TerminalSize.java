package io.swarm4j.agent;

import io.swarm4j.model.Check;

/**
 * The size of a terminal in characters.
 *
 * @param columns the width, from 1 to 65,535
 * @param rows the height, from 1 to 65,535
 */
public record TerminalSize(int columns, int rows) {
  /** The maximum number of columns or rows. */
  public static final int LARGEST = 65_535;

  public TerminalSize {
    Check.of("TerminalSize")
        .that(columns >= 1 && columns <= LARGEST, "columns", columns, "1 to 65535")
        .that(rows >= 1 && rows <= LARGEST, "rows", rows, "1 to 65535")
        .orThrow();
  }
}
