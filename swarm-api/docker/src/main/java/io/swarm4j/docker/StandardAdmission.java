package io.swarm4j.docker;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.EngineOptions;
import io.swarm4j.model.Privileges;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The default admission policy, which rejects privileged mode and host devices. */
final class StandardAdmission implements AdmissionPolicy {

  @Override
  public List<String> objections(TaskContext task) {
    Privileges wanted = task.service().task().container().privileges();
    List<String> objections = new ArrayList<>();
    if (wanted.privileged()) {
      objections.add("privileged mode is not allowed on this node");
    }
    wanted
        .devices()
        .forEach(device -> objections.add("device " + device + " is not allowed on this node"));
    EngineOptions engine = task.service().task().container().effectiveEngine();
    if (task.scope() != null) {
      Stream.of(engine.networkMode(), engine.ipc(), engine.pid(), engine.cgroup(), engine.runtime())
          .filter(value -> value != null && !value.matches("none|private|shareable|service:.*"))
          .forEach(value ->
              objections.add(
                  "the namespace or runtime "
                      + value
                      + " is not allowed for a tenant on this node"));
    }
    return objections;
  }
}
