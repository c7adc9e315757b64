package io.swarm4j.compose;

import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ServiceMode;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts the {@code restart} key, which is meant for standalone containers, to a restart policy,
 * as {@code docker stack deploy} does.
 */
final class RestartKeyReader {
  static final String KEY = "restart";
  static final String REMEDY = "restart is not used in swarm mode: use deploy.restart_policy";

  private static final Pattern ON_FAILURE = Pattern.compile("on-failure(?::([0-9]{1,9}))?");

  private RestartKeyReader() {}

  /**
   * Returns the restart policy that corresponds to the value of {@code restart}, or null if the
   * value has no effect. In both cases a warning recommends {@code deploy.restart_policy}.
   *
   * @param overruled whether the service also has {@code deploy.restart_policy}, which takes
   *     precedence
   */
  static @Nullable RestartPolicy read(Value value, boolean overruled, ServiceMode mode) {
    String written = value.text();
    if (written == null) {
      return null;
    }
    String text = written.toLowerCase(Locale.ROOT);
    if (overruled) {
      value.warn(REMEDY + ", which is already set and takes precedence; remove restart");
      return null;
    }
    Matcher onFailure = ON_FAILURE.matcher(text);
    if (onFailure.matches()) {
      int attempts = onFailure.group(1) == null ? 0 : Integer.parseInt(onFailure.group(1));
      value.warn(
          REMEDY
              + "; the value is read as {condition: on-failure"
              + (attempts == 0 ? "" : ", max_attempts: " + attempts)
              + "}");
      return RestartPolicy.builder()
          .condition(RestartCondition.ON_FAILURE)
          .maxAttempts(attempts)
          .build();
    }
    if (text.equals("always") || text.equals("unless-stopped")) {
      value.warn(REMEDY + "; the value is read as {condition: any}");
      return isJob(mode) ? null : RestartPolicy.builder().condition(RestartCondition.ANY).build();
    }
    value.warn(
        text.equals("no") || text.isEmpty()
            ? REMEDY + "; tasks are restarted unless restart_policy has {condition: none}"
            : REMEDY + "; '" + Value.shorten(written) + "' is not known and has no effect");
    return null;
  }

  private static boolean isJob(ServiceMode mode) {
    return mode instanceof ServiceMode.ReplicatedJob || mode instanceof ServiceMode.GlobalJob;
  }
}
