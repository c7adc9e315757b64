package io.swarm4j.model.internal;

import io.swarm4j.model.Id;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Defines the environment variables through which the task of a job receives information about its
 * run.
 */
public final class JobVariables {
  /**
   * The environment variable that holds the number of the run. It is set only for jobs that the
   * application declares in code.
   */
  public static final String RUN = "SWARM_JOB_RUN";

  /**
   * The environment variable that holds the scheduled time of the run, in ISO 8601 format. It is
   * set only for jobs that the application declares in code.
   */
  public static final String DUE = "SWARM_JOB_DUE";

  /**
   * The name of the job run parameter that holds a unique id of the request that started the run. A
   * caller that retries its request finds the existing run by this id, so that the run is never
   * started twice.
   */
  public static final String CALL = "SWARM_JOB_CALL";

  /**
   * The environment variable that holds the start time of a job's run, in ISO 8601 format. It is
   * set only for jobs that the application declares in code.
   */
  public static final String STARTED = "SWARM_JOB_STARTED";

  /** The run parameter that holds the idempotency key of a retried run or an enqueued request. */
  public static final String KEY = "SWARM_JOB_KEY";

  /** The run parameter that holds the encoded tracing headers of the run's caller. */
  public static final String TRACE = "SWARM_JOB_TRACE";

  /** The default value of an optional parameter that the code receives as null. */
  public static final String ABSENT = "swarm4j:absent";

  private static final String REQUEST_PREFIX = "request-";
  private static final String ESCAPED_BRACE = "{{\"{\"}}";

  private JobVariables() {}

  /** Returns the idempotency key of an enqueued request, by which users also identify it. */
  public static String keyOf(RecordId request) {
    return REQUEST_PREFIX + request;
  }

  /** Returns the request that has the given idempotency key, or null for any other text. */
  public static @Nullable RecordId requestWithKey(@Nullable String key) {
    try {
      return key != null && isKeyOfRequest(key)
          ? RecordId.parse(key.substring(REQUEST_PREFIX.length()))
          : null;
    } catch (InvalidSpecException malformed) {
      return null;
    }
  }

  /** Returns the enqueued request that a run attempts, or null for any other run. */
  public static @Nullable RecordId requestOf(JobRun run) {
    return requestWithKey(run.parameters().get(KEY));
  }

  public static boolean isEnqueued(@Nullable JobRun run) {
    return run != null && isKeyOfRequest(run.parameters().getOrDefault(KEY, ""));
  }

  /**
   * Returns the newest run that was started without the queue, or null if there is none. Fixed
   * delays, releases and global jobs depend on that run, so enqueued runs do not take its place.
   */
  public static @Nullable JobRun lastUnqueuedRun(List<JobRun> newestFirst) {
    return newestFirst.stream()
        .filter(run -> run.state() != JobRun.State.SKIPPED && !isEnqueued(run))
        .findFirst()
        .orElse(null);
  }

  private static boolean isKeyOfRequest(String key) {
    return key.startsWith(REQUEST_PREFIX)
        && key.length() == REQUEST_PREFIX.length() + Id.TEXT_LENGTH;
  }

  /**
   * Checks whether a task with the given variables belongs to a call, whose caller awaits its
   * result.
   */
  public static boolean isCall(Map<String, String> variables) {
    return variables.containsKey(CALL);
  }

  /** Returns the parameters that the caller has passed, without those that the swarm has added. */
  public static Map<String, String> arguments(Map<String, String> parameters) {
    Map<String, String> given = new TreeMap<>(parameters);
    List.of(CALL, KEY, TRACE).forEach(given::remove);
    return given;
  }

  /** Returns the words with which an error names an argument and its value. */
  public static String describe(String argument, String value) {
    return "the argument '" + argument + "' has the value '" + value + "'";
  }

  /** Returns the idempotency key of a run of a declared worker, from the run's variables. */
  public static String key(Map<String, String> variables) {
    if (variables.containsKey(DUE)) {
      return "due-" + variables.get(DUE);
    } else if (variables.containsKey(CALL)) {
      return "call-" + variables.get(CALL);
    }
    String started = variables.containsKey(STARTED) ? "-" + variables.get(STARTED) : "";
    return variables.getOrDefault(KEY, "run-" + variables.get(RUN) + started);
  }

  /**
   * Returns the environment variables that a job run adds to its tasks. The values are templates
   * that have yet to be expanded, and those that the caller has passed expand to the caller's text.
   *
   * @param run the run, or null to return only the default values of the job's parameters
   */
  public static Map<String, String> of(ServiceSpec spec, @Nullable JobRun run) {
    Map<String, String> parameters = new TreeMap<>(spec.effectiveJob().parameters());
    if (run != null) {
      run.parameters().forEach((name, value) -> parameters.put(name, escapeTemplate(value)));
      if (WorkerLabels.isWorker(spec)) {
        parameters.put(RUN, Integer.toString(run.iteration()));
      }
      if (WorkerLabels.isWorker(spec) && run.due() != null) {
        parameters.put(DUE, run.due().toString());
      }
    }
    return parameters;
  }

  /**
   * Escapes the template syntax in the value of a job parameter. Otherwise the user who starts a
   * run could pass a placeholder that expands to one of the job's secrets.
   */
  private static String escapeTemplate(String value) {
    return value.contains("{{") ? value.replace("{", ESCAPED_BRACE) : value;
  }

  /**
   * Returns the caller's text for the escaped value of a parameter, and any other value unchanged.
   */
  public static String unescaped(String value) {
    String text = value.replace(ESCAPED_BRACE, "{");
    return escapeTemplate(text).equals(value) ? text : value;
  }
}
