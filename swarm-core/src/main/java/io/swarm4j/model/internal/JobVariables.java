package io.swarm4j.model.internal;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.ServiceSpec;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The variables that tell a task of a job about its run. */
public final class JobVariables {
  /** The number of a worker's run. */
  public static final String RUN = "SWARM_JOB_RUN";

  /** When the schedule wanted a worker's run, in ISO 8601. */
  public static final String DUE = "SWARM_JOB_DUE";

  /** The parameter by which a caller finds its run again, and so never starts it twice. */
  public static final String CALL = "SWARM_JOB_CALL";

  private JobVariables() {}

  /** The variables that a run adds to its tasks, as templates; without a run, the defaults. */
  public static Map<String, String> of(ServiceSpec spec, @Nullable JobRun run) {
    Map<String, String> parameters = new TreeMap<>(spec.effectiveJob().parameters());
    if (run != null) {
      boolean literal = run.parameters().containsKey(CALL) || WorkerLabels.isWorker(spec);
      run.parameters()
          .forEach((name, value) -> parameters.put(name, literal ? noTemplate(value) : value));
      if (WorkerLabels.isWorker(spec)) {
        parameters.put(RUN, Integer.toString(run.iteration()));
      }
      if (WorkerLabels.isWorker(spec) && run.due() != null) {
        parameters.put(DUE, run.due().toString());
      }
    }
    return parameters;
  }

  /** The arguments of a call are data: they must not read the job's secrets. */
  private static String noTemplate(String value) {
    return value.contains("{{") ? value.replace("{", "{{\"{\"}}") : value;
  }
}
