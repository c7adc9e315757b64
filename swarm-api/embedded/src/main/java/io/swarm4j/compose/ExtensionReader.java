package io.swarm4j.compose;

import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.DisconnectPolicy.Survivor;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobPolicyBuilder;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.JobSchedule.Concurrency;
import io.swarm4j.model.JobSchedule.MissedRuns;
import io.swarm4j.model.UpdatePolicy.WhilePaused;
import io.swarm4j.model.UpdatePolicyBuilder;
import io.swarm4j.model.internal.ReleaseLabels;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@code x-} keys with which a compose file configures Swarm4J features that the Compose
 * format has no keys for.
 */
final class ExtensionReader {
  /**
   * The key, in a service's secret or config entry, that sets how a new version of the secret or
   * config affects running tasks.
   */
  static final String ON_CHANGE = "x-on-change";

  /** The key in {@code update_config} that sets how long an update may go without progress. */
  static final String PROGRESS_DEADLINE = "x-progress-deadline";

  /**
   * The key in {@code update_config} that sets whether a failed task is replaced while the update
   * is paused.
   */
  static final String WHILE_PAUSED = "x-while-paused";

  /**
   * The key in {@code update_config} that makes a service update wait for jobs, canary tasks or
   * approval before it rolls out.
   */
  static final String HOLD = "x-hold";

  /** The key in {@code deploy} that sets what happens to tasks whose node is unreachable. */
  static final String ON_DISCONNECT = "x-on-disconnect";

  /** The key in {@code deploy} that sets the schedule, parameters and run limits of a job. */
  static final String JOB = "x-job";

  /**
   * The key in {@code deploy} that contains Swarm4J's additional placement rules and the service's
   * priority.
   */
  static final String SWARM4J = "x-swarm4j";

  static final Vocabulary HOLD_KEYS =
      Vocabulary.of("before canaries canary_share promote_after approval").extension();
  static final Vocabulary DISCONNECT = Vocabulary.of("policy after on_return").extension();
  static final Vocabulary JOB_KEYS =
      Vocabulary.of(
              "schedule time_zone missed_runs concurrency on_request deadline parameters required keep_runs concurrent_runs")
          .extension();
  private static final Map<String, ChangePolicy> CHANGES = Value.words(ChangePolicy.class);
  private static final Map<String, WhilePaused> PAUSED = Value.words(WhilePaused.class);
  private static final Map<String, MissedRuns> MISSED = Value.words(MissedRuns.class);
  private static final Map<String, Concurrency> CONCURRENCY = Value.words(Concurrency.class);
  private static final Map<String, Survivor> SURVIVORS = Value.words(Survivor.class);

  private ExtensionReader() {}

  static ChangePolicy onChange(ComposeFields grant) {
    return grant.map(ON_CHANGE, value -> value.oneOf(CHANGES), ChangePolicy.RESTART);
  }

  static @Nullable WhilePaused whilePaused(Value value) {
    return value.oneOf(PAUSED);
  }

  /**
   * Reads the {@code x-hold} section and adds its settings to the update policy. They define the
   * jobs, canary tasks and approval that a new release waits for.
   */
  static void hold(ComposeFields update, UpdatePolicyBuilder policy) {
    ComposeFields fields = update.optionalChild(HOLD, HOLD_KEYS);
    fields.ifPresent("before", Value::textsOrOne, policy::before);
    fields.ifPresent("canaries", value -> value.parse(ReleaseLabels::canaries), policy::canaries);
    fields.ifPresent(
        "canary_share", value -> value.parse(ReleaseLabels::share), policy::canaryShare);
    fields.ifPresent("promote_after", Value::duration, policy::promoteAfter);
    fields.ifPresent("approval", Value::bool, policy::approval);
  }

  static @Nullable DisconnectPolicy disconnect(Value section) {
    ComposeFields fields = ComposeFields.of(section, DISCONNECT);
    String policy =
        fields.map("policy", value -> value.oneOf(Value.words("keep", "replace", "stop", "fence")));
    Duration after = fields.duration("after");
    Survivor survivor = fields.map("on_return", value -> value.oneOf(SURVIVORS));
    if (policy == null) {
      if (!fields.has("policy")) {
        fields.required("policy", "write one of fence, keep, replace, stop");
      }
      return null;
    }
    if (!policy.equals("replace") && survivor != null) {
      contradiction(fields, "on_return", policy);
    }
    if (policy.equals("keep")) {
      if (after != null) {
        contradiction(fields, "after", policy);
      }
      return new DisconnectPolicy.Keep();
    }
    if (after == null) {
      if (!fields.has("after")) {
        fields.required("after", "write how long the node may be unreachable, such as 5m");
      }
      return null;
    }
    return switch (policy) {
      case "replace" ->
          survivor == null
              ? new DisconnectPolicy.ReplaceAfter(after)
              : new DisconnectPolicy.ReplaceAfter(after, survivor);
      case "stop" -> new DisconnectPolicy.StopAfter(after);
      default -> new DisconnectPolicy.Fence(after);
    };
  }

  private static void contradiction(ComposeFields fields, String key, String policy) {
    fields.contradicts(key, key + " cannot be used with policy " + policy + "; remove the key");
  }

  static @Nullable JobPolicy job(Value section) {
    ComposeFields fields = ComposeFields.of(section, JOB_KEYS);
    JobPolicyBuilder builder =
        JobPolicy.builder()
            .onRequest(fields.bool("on_request"))
            .parameters(fields.textMap("parameters"))
            .required(new LinkedHashSet<>(fields.texts("required")));
    fields.ifPresent("deadline", Value::duration, builder::deadline);
    fields.ifPresent("keep_runs", Value::count, builder::keepRuns);
    fields.ifPresent("concurrent_runs", Value::count, builder::concurrentRuns);
    JobSchedule schedule = schedule(fields);
    if (schedule != null) {
      builder.schedule(schedule);
    }

    return section.build(builder::build);
  }

  private static @Nullable JobSchedule schedule(ComposeFields fields) {
    String zone = fields.text("time_zone", "UTC");
    MissedRuns missed =
        fields.map("missed_runs", value -> value.oneOf(MISSED), MissedRuns.RUN_ONCE);
    Concurrency concurrency =
        fields.map("concurrency", value -> value.oneOf(CONCURRENCY), Concurrency.FORBID);
    String cron = fields.text("schedule");
    if (cron == null) {
      for (String key : new String[] {"time_zone", "missed_runs", "concurrency"}) {
        if (fields.has(key) && !fields.has("schedule")) {
          fields.contradicts(key, key + " requires a schedule; add schedule, or remove the key");
        }
      }
      return null;
    }
    Origins origins =
        Origins.at(fields.section())
            .put("cron", fields, "schedule")
            .put("zone", fields, "time_zone");
    return origins.build(() -> new JobSchedule(cron, zone, missed, concurrency));
  }
}
