package io.swarm4j.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.OutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Attaches the end of a test's output to its failure, as a suppressed exception.
 *
 * <p>The build writes the output of tests to report files, so that a passing build is quiet. This
 * extension, which the build registers for all tests, shows the output where it is needed. It
 * copies standard output and standard error, and therefore also the log, into a bounded buffer.
 */
public final class OutputOnFailure implements BeforeEachCallback, AfterEachCallback {
  private static final int KEPT_BYTES = 8192;
  private static final ExtensionContext.Namespace NAMESPACE =
      ExtensionContext.Namespace.create(OutputOnFailure.class);

  @Override
  public void beforeEach(ExtensionContext context) {
    Capture capture = new Capture(System.out, System.err, new Tail());
    context.getStore(NAMESPACE).put(Capture.class, capture);
    System.setOut(new PrintStream(new Tee(capture.out(), capture.tail()), true, UTF_8));
    System.setErr(new PrintStream(new Tee(capture.err(), capture.tail()), true, UTF_8));
  }

  @Override
  public void afterEach(ExtensionContext context) {
    Capture capture = context.getStore(NAMESPACE).remove(Capture.class, Capture.class);
    if (capture == null) {
      return; // An earlier extension failed, so beforeEach did not run.
    }
    System.setOut(capture.out());
    System.setErr(capture.err());
    String output = capture.tail().text();
    if (!output.isBlank()) {
      context
          .getExecutionException()
          .ifPresent(failure -> failure.addSuppressed(new Output(output)));
    }
  }

  private record Capture(PrintStream out, PrintStream err, Tail tail) {}

  /** Carries the output of a test into its stack trace. */
  private static final class Output extends Exception {
    private static final long serialVersionUID = 1;

    Output(String text) {
      super("the output of the test ended with:\n" + text, null, false, false);
    }
  }

  /** Keeps the last bytes that were written, in a ring buffer. */
  private static final class Tail {
    private final byte[] ring = new byte[KEPT_BYTES];
    private long written;

    synchronized void add(byte[] bytes, int offset, int length) {
      for (int i = 0; i < length; i++) {
        ring[(int) (written++ % KEPT_BYTES)] = bytes[offset + i];
      }
    }

    synchronized String text() {
      byte[] bytes = new byte[(int) Math.min(written, KEPT_BYTES)];
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = ring[(int) ((written - bytes.length + i) % KEPT_BYTES)];
      }
      return new String(bytes, UTF_8);
    }
  }

  private static final class Tee extends OutputStream {
    private final PrintStream original;
    private final Tail tail;

    Tee(PrintStream original, Tail tail) {
      this.original = original;
      this.tail = tail;
    }

    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      original.write(bytes, offset, length);
      tail.add(bytes, offset, length);
    }

    @Override
    public void flush() {
      original.flush();
    }
  }
}
