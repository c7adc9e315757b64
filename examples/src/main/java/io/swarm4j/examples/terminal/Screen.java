package io.swarm4j.examples.terminal;

import java.io.PrintStream;
import java.util.List;

/**
 * Redraws a block of lines in place at the bottom of a terminal.
 *
 * <p>The script that starts the examples reports whether there is a terminal and how many rows it
 * has, because Java's own terminal detection differs between versions.
 */
public final class Screen {
  /**
   * The system property in which {@code examples/run} passes the number of terminal rows. It is set
   * only if the output goes to a terminal.
   */
  private static final String ROWS = "examples.terminal.rows";

  private static final String NO_WRAP = "\033[?7l";
  private static final String WRAP = "\033[?7h";
  private static final String CLEAR_LINE_END = "\033[K";
  private static final String CLEAR_BELOW = "\033[J";

  private final PrintStream out;
  private final int rows;
  private int drawn;

  private Screen(PrintStream out, int rows) {
    this.out = out;
    this.rows = rows;
  }

  /** Returns whether standard output goes to a terminal, as reported by {@code examples/run}. */
  public static boolean isTerminal() {
    return Integer.getInteger(ROWS, 0) > 0;
  }

  /** Returns a screen that draws to {@code out} and has the height of the terminal. */
  public static Screen of(PrintStream out) {
    return of(out, Integer.getInteger(ROWS, 0));
  }

  static Screen of(PrintStream out, int rows) {
    return new Screen(out, Math.max(5, rows));
  }

  /**
   * Replaces the previously drawn lines with new ones. Lines that do not fit in the terminal are
   * omitted, and their number is shown instead.
   */
  public void draw(List<String> lines) {
    StringBuilder text = new StringBuilder(NO_WRAP);
    if (drawn > 0) {
      text.append("\033[").append(drawn).append("F");
    }
    int room = rows - 1;
    boolean cut = lines.size() > room;
    List<String> shown = cut ? lines.subList(0, room - 1) : lines;
    for (String line : shown) {
      text.append(line).append(CLEAR_LINE_END).append('\n');
    }
    if (cut) {
      text.append("… ").append(lines.size() - shown.size()).append(" more lines");
      text.append(CLEAR_LINE_END).append('\n');
    }
    out.print(text.append(CLEAR_BELOW).append(WRAP));
    out.flush();
    drawn = shown.size() + (cut ? 1 : 0);
  }
}
