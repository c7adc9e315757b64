package io.swarm4j.engine.internal.routes;

import io.swarm4j.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Remembers the image tags that clients have just failed to resolve to a digest.
 *
 * <p>A Docker client resolves a tag before it sends a service spec, and sends the bare tag if that
 * fails. It also sends the bare tag if its user has turned the lookup off. The two requests are
 * identical, so only the preceding lookup shows that the service should keep its stored digest.
 *
 * <p>Each failure applies to one update. This class is thread-safe.
 */
public final class FailedLookups {
  private static final Duration MAX_AGE = Duration.ofMinutes(1);
  private static final int MAX_FAILURES = 256;

  private record Failure(String image, String reason, Instant at) {}

  private final Time time;
  private final Deque<Failure> failures = new ArrayDeque<>();

  public FailedLookups(Time time) {
    this.time = time;
  }

  synchronized void failed(String image, String reason) {
    if (failures.size() == MAX_FAILURES) {
      failures.removeFirst();
    }
    failures.add(new Failure(normalized(image), reason, time.now()));
  }

  synchronized void succeeded(String image) {
    failures.removeIf(failure -> failure.image().equals(normalized(image)));
  }

  /** Returns the reason why a recent lookup of the image failed, and forgets that failure. */
  synchronized Optional<String> take(String image) {
    Instant oldest = time.now().minus(MAX_AGE);
    failures.removeIf(failure -> failure.at().isBefore(oldest));
    String name = normalized(image);
    Optional<Failure> found =
        failures.stream().filter(failure -> failure.image().equals(name)).findFirst();
    found.ifPresent(failures::remove);
    return found.map(Failure::reason);
  }

  /** Removes the default registry and the default tag, which clients add in some requests only. */
  static String normalized(String image) {
    return image
        .replaceFirst("^((index\\.)?docker\\.io/)?(library/(?=[^/]*$))?", "")
        .replaceFirst(":latest$", "");
  }
}
