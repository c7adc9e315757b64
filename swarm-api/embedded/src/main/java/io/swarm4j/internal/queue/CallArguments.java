package io.swarm4j.internal.queue;

import io.swarm4j.Workers;
import io.swarm4j.internal.runtime.SwarmOptions;
import io.swarm4j.internal.workers.DeclaredServices;
import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.WorkerDeclarations;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Validates the arguments of a job's run. A declared worker accepts the arguments of every build
 * that a manager still has, because the leader sends each run to code that understands it.
 */
public final class CallArguments {
  private CallArguments() {}

  public static void check(State state, Service job, Map<String, String> given) {
    List<Fault> faults = faults(state, job, given);
    if (!faults.isEmpty()) {
      throw new InvalidSpecException(faults);
    }
  }

  public static List<Fault> faults(State state, Service job, Map<String, String> given) {
    ServiceSpec spec = job.spec();
    List<Fault> faults = spec.effectiveJob().faults(given);
    if (!WorkerLabels.isWorker(spec)) {
      return faults;
    }

    return faults.isEmpty()
            || declarations(state, spec)
                .anyMatch(each ->
                    each.effectiveJob().faults(given).isEmpty()
                        && !WorkerDeclarations.isApplied(each, spec))
        ? List.of()
        : faults;
  }

  private static Stream<ServiceSpec> declarations(State state, ServiceSpec worker) {
    return managers(state).flatMap(node -> Stream.ofNullable(WorkerDeclarations.of(node, worker)));
  }

  private static Stream<Node> managers(State state) {
    return state.nodes().stream().filter(node -> node.role() == Node.NodeRole.MANAGER);
  }

  /** Adds the caller's trace to the arguments, if the job is a worker. */
  public static Map<String, String> traced(
      State state, Service job, Map<String, String> given, String trace) {
    Map<String, String> parameters = new TreeMap<>(given);
    if (!trace.isEmpty() && WorkerLabels.isWorker(job.spec())) {
      parameters.put(JobVariables.TRACE, trace);
    }
    return parameters;
  }

  /**
   * Returns why a caller must wait until the leader has applied a declaration of the job, or an
   * empty string if the state is sufficient to judge the call.
   */
  public static String pendingDeclaration(
      SwarmOptions options, State state, String job, Map<String, String> given) {
    Service present = state.serviceNamed(job);
    if (present == null) {
      return state.confinedTo().isEmpty()
              && (ownDeclarations(options, job).findAny().isPresent()
                  || DeclaredServices.isExpected(state, job))
          ? "the leader has not created the declared job yet; check the leader's log for a rejected declaration"
          : "";
    }
    return WorkerLabels.isWorker(present.spec())
            && present.spec().mode().isJob()
            && !faults(state, present, given).isEmpty()
            && ownDeclarations(options, job)
                .filter(own -> own.effectiveJob().faults(given).isEmpty())
                .anyMatch(own -> declarations(state, own).noneMatch(own::equals))
        ? "the leader has not received this member's declaration of the job yet"
        : "";
  }

  private static Stream<ServiceSpec> ownDeclarations(SwarmOptions options, String job) {
    return options.addedRuntimes().stream()
        .flatMap(runtime -> runtime instanceof Workers own ? own.specs().stream() : Stream.empty())
        .filter(spec -> spec.name().equalsIgnoreCase(job));
  }
}
