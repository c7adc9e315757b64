package io.swarm4j.examples.containers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.List;

/**
 * A session of {@code psql} in a database's container, which ends at its first error. Keeping the
 * session open costs far less CPU time than a {@code docker exec} for each row.
 */
final class SqlSession implements AutoCloseable {
  private final Process process;

  SqlSession(Machine machine, String container) throws IOException {
    String psql = "docker exec -i " + container + " psql -U postgres -At -v ON_ERROR_STOP=1";
    process = machine.enter(List.of(psql.split(" ", -1))).start();
  }

  /**
   * Runs statements that end with the insertion of one row.
   *
   * @return true if the server has confirmed the row, or false if the session has ended
   */
  boolean insert(String statements) {
    try {
      Writer input = process.outputWriter(UTF_8);
      input.write(statements + ";\n");
      input.flush();
      return process.inputReader(UTF_8).lines().anyMatch("INSERT 0 1"::equals);
    } catch (IOException | UncheckedIOException ended) {
      return false;
    }
  }

  @Override
  public void close() {
    try {
      process.getOutputStream().close();
    } catch (IOException ended) {
      process.destroy();
    }
  }
}
