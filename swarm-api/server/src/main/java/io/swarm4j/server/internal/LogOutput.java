package io.swarm4j.server.internal;

import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.Printable;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;

/**
 * Filters the program's log output, to which libraries also write. Each line is passed on with
 * tokens and keys hidden and control characters escaped. The wrapping {@link PrintStream} provides
 * thread safety.
 */
public final class LogOutput extends OutputStream {

  private final PrintStream target;
  // This is the charset in which other code writes to System.err.
  private final Charset charset = Charset.defaultCharset();
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();

  private LogOutput(PrintStream target) {
    this.target = target;
  }

  public static PrintStream to(PrintStream target) {
    LogOutput output = new LogOutput(target);
    return new PrintStream(output, false, output.charset);
  }

  @Override
  public void write(int next) {
    if (next == '\n') {
      target.println(take());
    } else {
      line.write(next);
    }
  }

  @Override
  public void write(byte[] bytes, int from, int count) {
    for (int i = from; i < from + count; i++) {
      write(bytes[i]);
    }
  }

  @Override
  public void flush() {
    target.print(take());
    target.flush();
  }

  private String take() {
    String text = line.toString(charset);
    line.reset();
    String withoutEnd = text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
    return Printable.lines(Disclosure.withoutCredentials(withoutEnd));
  }
}
