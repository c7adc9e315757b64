package io.swarm4j.compose;

/**
 * A position in a file. Positions are ordered by line and column, regardless of the file.
 *
 * @param file the name of the file, as the caller gave it
 * @param line the line number, starting at 1
 * @param column the column number, starting at 1
 */
public record Mark(String file, int line, int column) implements Comparable<Mark> {

  @Override
  public int compareTo(Mark other) {
    int byLine = Integer.compare(line, other.line);
    return byLine != 0 ? byLine : Integer.compare(column, other.column);
  }

  @Override
  public String toString() {
    return file + ":" + line + ":" + column;
  }
}
