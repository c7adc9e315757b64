package io.swarm4j.internal.calls;

import io.swarm4j.model.internal.Printable;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Logs each warning of a request once. A request can run several times, for example before and
 * after admission hooks have reviewed it. An instance belongs to one request, and is thread-safe.
 */
public final class RequestWarnings {
  private static final ScopedValue<RequestWarnings> CURRENT = ScopedValue.newInstance();

  private final Set<String> logged = ConcurrentHashMap.newKeySet(0);

  public RequestWarnings() {}

  /** Runs one attempt of the request on the current thread. */
  public <T> T during(Supplier<T> attempt) {
    return ScopedValue.where(CURRENT, this).call(attempt::get);
  }

  /** Logs a warning, unless the request that runs on this thread has already logged it. */
  public static void log(Logger log, String warning) {
    if (!CURRENT.isBound() || CURRENT.get().logged.add(warning)) {
      log.warn("{}", Printable.line(warning));
    }
  }
}
