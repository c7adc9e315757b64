package io.swarm4j.docker.internal.container;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Forwards the standard output of an exec command, and detects the engine's error message for a
 * command that could not be started. The engine writes that message to stdout, and this class
 * redirects it to stderr. This class is not thread-safe.
 */
final class StartErrors extends OutputStream {
  private static final String NOT_STARTED = "OCI runtime exec failed";

  private final OutputStream out;
  private final OutputStream err;
  private final ByteArrayOutputStream first = new ByteArrayOutputStream();
  private boolean decided;

  StartErrors(OutputStream out, OutputStream err) {
    this.out = out;
    this.err = err;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (decided) {
      out.write(bytes, offset, length);
      out.flush();
      return;
    }
    first.write(bytes, offset, length);
    if (first.size() >= NOT_STARTED.length() || !NOT_STARTED.startsWith(text())) {
      decide();
    }
  }

  /**
   * Returns whether the output of the exec begins with a message that the command was not found.
   * The exit code is not enough to detect this, because older container engines return 126 instead
   * of 127 for a missing command.
   */
  boolean isNotFound() {
    return text().contains("not found") || text().contains("no such file");
  }

  private String text() {
    return first.toString(StandardCharsets.UTF_8);
  }

  private void decide() throws IOException {
    decided = true;
    OutputStream target = text().startsWith(NOT_STARTED) ? err : out;
    first.writeTo(target);
    target.flush();
  }

  @Override
  public void flush() throws IOException {
    if (!decided) {
      decide();
    }
  }
}
