package io.swarm4j.internal.workers;

import io.swarm4j.model.internal.Printable;
import io.swarm4j.model.internal.Redactor;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A copy of a worker's exception whose texts have neither the values of the task's variables nor
 * control characters.
 */
final class LoggedFailure extends Exception {
  private static final long serialVersionUID = 1L;
  private static final int MAX_DEPTH = 20;

  private LoggedFailure(String text, Throwable original) {
    super(text);
    setStackTrace(original.getStackTrace());
  }

  /**
   * Returns the exception itself if the log can show it, and otherwise a copy with its stack
   * traces.
   */
  static Throwable of(Throwable failure, Map<String, String> env) {
    Map<String, String> values = new TreeMap<>(env);
    values.keySet().removeIf(name -> name.startsWith("SWARM_"));
    Redactor redactor = new Redactor().hideVariables(values);
    return shown(failure, text -> Printable.withLineBreaks(redactor.redact(text)), MAX_DEPTH);
  }

  private static Throwable shown(Throwable failure, UnaryOperator<String> hide, int depth) {
    List<Throwable> related =
        Stream.concat(Stream.ofNullable(failure.getCause()), Stream.of(failure.getSuppressed()))
            .toList();
    List<Throwable> copies =
        depth == 0
            ? List.of()
            : related.stream().map(each -> shown(each, hide, depth - 1)).toList();
    String text = hide.apply(failure.toString());
    if (text.equals(failure.toString()) && copies.equals(related)) {
      return failure;
    }
    LoggedFailure copy = new LoggedFailure(text, failure);
    int causes = failure.getCause() == null || copies.isEmpty() ? 0 : 1;
    copies.stream().limit(causes).forEach(copy::initCause);
    copies.stream().skip(causes).forEach(copy::addSuppressed);
    return copy;
  }

  @Override
  @SuppressWarnings(
      "OverrideThrowableToString") // The message already begins with the original's class.
  public String toString() {
    return Objects.requireNonNull(getMessage());
  }
}
