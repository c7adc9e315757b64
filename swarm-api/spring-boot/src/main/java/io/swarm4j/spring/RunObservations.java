package io.swarm4j.spring;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.JobVariables;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/**
 * Observes the runs of schedules and jobs through Micrometer, and carries a caller's trace to its
 * run in the way of a message. Singletons and shards are not observed, because their spans would
 * not end.
 */
final class RunObservations {
  /**
   * Limits the headers, which include the caller's baggage, because they are stored with the run.
   */
  private static final int MAX_TRACE_LENGTH = 1024;

  private volatile ObservationRegistry registry = ObservationRegistry.NOOP;

  void use(ObservationRegistry ofApplication) {
    registry = ofApplication;
  }

  /** Records that the calling thread sends a call, and returns the headers for its run. */
  String send(String job) {
    Map<String, String> headers = new TreeMap<>();
    SenderContext<Map<String, String>> context =
        new SenderContext<>((_, key, value) -> headers.put(key, value));
    context.setCarrier(headers);
    Observation.createNotStarted("swarm.worker.send", () -> context, registry)
        .contextualName("call " + job)
        .highCardinalityKeyValue("worker", job)
        .start()
        .stop();
    // Drops the longest headers first, so that large baggage does not displace the trace id.
    while (FormEncoding.encode(headers).length() > MAX_TRACE_LENGTH) {
      headers
          .values()
          .remove(Collections.max(headers.values(), Comparator.comparingInt(String::length)));
    }
    return FormEncoding.encode(headers);
  }

  JvmImage observed(ServiceSpec worker, JvmImage code) {
    return worker.mode().isJob() ? task -> run(worker.name(), code, task) : code;
  }

  private void run(String worker, JvmImage code, JvmTask task) throws Exception {
    Observation observation =
        Observation.createNotStarted("swarm.worker.run", () -> contextOf(task), registry)
            .contextualName("worker " + worker)
            .lowCardinalityKeyValue("worker", worker)
            .lowCardinalityKeyValue("outcome", "UNKNOWN")
            .highCardinalityKeyValue("run", task.env(JobVariables.RUN).orElse(""))
            .start();
    Observation.Scope scope = observation.openScope();
    try (scope) {
      code.run(task);
      observation.lowCardinalityKeyValue("outcome", "SUCCESS");
    } catch (Exception | Error failure) {
      observation.lowCardinalityKeyValue("outcome", "ERROR").error(failure);
      throw failure;
    } finally {
      observation.stop();
    }
  }

  private static Observation.Context contextOf(JvmTask task) {
    ReceiverContext<Map<String, String>> context = new ReceiverContext<>(Map::get);
    context.setCarrier(FormEncoding.decode(task.env(JobVariables.TRACE).orElse("")));
    return context;
  }
}
