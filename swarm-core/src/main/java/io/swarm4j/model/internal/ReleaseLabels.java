package io.swarm4j.model.internal;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicyBuilder;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts between service labels and the update policy's settings for jobs, canaries and approval.
 * These settings make an update wait before it replaces tasks. The docker CLI has no options for
 * them, so its users set them as labels.
 *
 * <p>The labels are converted to policy fields when a request arrives, and are not stored as
 * labels.
 */
public final class ReleaseLabels {
  /** The prefix of the service labels that make an update wait for jobs, canaries or approval. */
  public static final String PREFIX = "swarm4j.update.";

  private static final String CANARIES = "a number up to " + UpdatePolicy.ALL_CANARIES + ", or all";

  private static final String SHARE = "a percentage from 0 to 100, such as 10%";

  private static final String STACK = "com.docker.stack.namespace";

  private ReleaseLabels() {}

  /**
   * Returns the service names to try when resolving a job in {@link UpdatePolicy#before}. For a
   * service in a stack, the name with the stack's prefix comes first.
   */
  public static List<String> jobNames(ServiceSpec spec, String job) {
    return isOfStack(spec) ? List.of(spec.labels().get(STACK) + "_" + job, job) : List.of(job);
  }

  /**
   * Returns whether the service belongs to a stack, according to its labels. Callers need this
   * because the docker CLI deploys a stack one service at a time, so the rest of the stack may not
   * have arrived yet.
   */
  public static boolean isOfStack(ServiceSpec spec) {
    return spec.labels().containsKey(STACK);
  }

  /** Returns a copy of the labels without those that start with {@link #PREFIX}. */
  public static Map<String, String> others(Map<String, String> labels) {
    Map<String, String> others = new LinkedHashMap<>(labels);
    others.keySet().removeIf(key -> key.startsWith(PREFIX));
    return others;
  }

  /**
   * Reads the settings for jobs, canaries and approval from a service's labels, and returns {@code
   * policy} with these settings applied. Returns {@code policy} unchanged if there are no such
   * labels.
   *
   * @throws InvalidSpecException if a label has the prefix of these settings, but is unknown or
   *     malformed
   */
  public static @Nullable UpdatePolicy read(
      @Nullable UpdatePolicy policy, Map<String, String> labels) {
    if (!LabelReader.isAny(PREFIX, labels)) {
      return policy;
    }
    UpdatePolicy base = policy == null ? UpdatePolicy.DEFAULT : policy;
    UpdatePolicyBuilder read = base.with();
    LabelReader reader = new LabelReader("ServiceSpec", PREFIX, labels);
    read.before(
        reader.read(
            "before",
            base.before(),
            "a comma-separated list of job names",
            text -> Arrays.stream(text.split(",", -1)).map(String::strip).toList()));
    read.canaries(reader.read("canaries", base.canaries(), CANARIES, ReleaseLabels::canaries));
    int share = reader.read("canary-share", -1, SHARE, ReleaseLabels::share);
    if (share >= 0) {
      read.canaryShare(share);
    }
    Duration healthy = reader.time("promote-after", Duration.ofSeconds(-1));
    if (!healthy.isNegative()) {
      read.promoteAfter(healthy);
    }
    read.approval(reader.flag("approval") || base.approval());
    reader.end();
    return read.build();
  }

  /**
   * Parses a number of canaries, which may also be {@code all}.
   *
   * @throws IllegalArgumentException if the text is invalid. The message describes the accepted
   *     values
   */
  public static int canaries(String text) {
    return text.equals("all")
        ? UpdatePolicy.ALL_CANARIES
        : upTo(UpdatePolicy.ALL_CANARIES, text, CANARIES);
  }

  /**
   * Parses the canaries' percentage of traffic, such as {@code 10%} or {@code 10}.
   *
   * @throws IllegalArgumentException if the text is invalid. The message describes the accepted
   *     values
   */
  public static int share(String text) {
    return upTo(100, text.endsWith("%") ? text.substring(0, text.length() - 1) : text, SHARE);
  }

  private static int upTo(int most, String text, String accepted) {
    if (!text.matches("[0-9]{1,4}") || Integer.parseInt(text) > most) {
      throw new IllegalArgumentException("is not " + accepted);
    }
    return Integer.parseInt(text);
  }

  /** Returns the labels that express the policy's settings for jobs, canaries and approval. */
  public static Map<String, String> write(UpdatePolicy policy) {
    Map<String, String> labels = new LinkedHashMap<>();
    if (!policy.before().isEmpty()) {
      labels.put(PREFIX + "before", String.join(",", policy.before()));
    }
    if (policy.canaries() > 0) {
      boolean all = policy.canaries() == UpdatePolicy.ALL_CANARIES;
      labels.put(PREFIX + "canaries", all ? "all" : Integer.toString(policy.canaries()));
    }
    if (policy.canaryShare() != null) {
      labels.put(PREFIX + "canary-share", policy.canaryShare() + "%");
    }
    if (policy.promoteAfter() != null) {
      labels.put(PREFIX + "promote-after", Durations.compact(policy.promoteAfter()));
    }
    if (policy.approval()) {
      labels.put(PREFIX + "approval", "true");
    }
    return labels;
  }
}
