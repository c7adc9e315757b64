package io.swarm4j.model.internal;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.LabelReader;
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
 * The part of an update policy that holds releases, as labels of a service: for the docker CLI,
 * which has no other way to say it. They are translated at the entrance, and not stored as labels.
 */
public final class ReleaseLabels {
  /** What these labels begin with. */
  public static final String PREFIX = "swarm4j.update.";

  private static final String CANARIES = "a number up to " + UpdatePolicy.ALL_CANARIES + ", or all";

  private static final String SHARE = "a percentage from 0 to 100, such as 10%";

  private static final String STACK = "com.docker.stack.namespace";

  private ReleaseLabels() {}

  /** The names that a job before a release may have: that within the service's stack first. */
  public static List<String> jobNames(ServiceSpec spec, String job) {
    return isOfStack(spec) ? List.of(spec.labels().get(STACK) + "_" + job, job) : List.of(job);
  }

  /** Whether a service belongs to a stack, which the docker CLI deploys service by service. */
  public static boolean isOfStack(ServiceSpec spec) {
    return spec.labels().containsKey(STACK);
  }

  /** The labels that say nothing about releases. */
  public static Map<String, String> others(Map<String, String> labels) {
    Map<String, String> others = new LinkedHashMap<>(labels);
    others.keySet().removeIf(key -> key.startsWith(PREFIX));
    return others;
  }

  /**
   * A policy with what the labels say; the same if they say nothing.
   *
   * @throws InvalidSpecException if one is malformed or not known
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
            "names of jobs, with commas between them",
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
   * Reads a number of canaries.
   *
   * @throws IllegalArgumentException with what is accepted
   */
  public static int canaries(String text) {
    return text.equals("all")
        ? UpdatePolicy.ALL_CANARIES
        : upTo(UpdatePolicy.ALL_CANARIES, text, CANARIES);
  }

  /**
   * Reads a share.
   *
   * @throws IllegalArgumentException with what is accepted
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

  /** What a policy says about releases, as labels. */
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
      labels.put(PREFIX + "promote-after", text(policy.promoteAfter()));
    }
    if (policy.approval()) {
      labels.put(PREFIX + "approval", "true");
    }
    return labels;
  }

  /** A time as a label has it. */
  public static String text(Duration time) {
    if (time.toMillisPart() != 0) {
      return time.toMillis() + "ms";
    }
    return time.toSecondsPart() != 0 || time.isZero()
        ? time.toSeconds() + "s"
        : time.toMinutes() + "m";
  }
}
