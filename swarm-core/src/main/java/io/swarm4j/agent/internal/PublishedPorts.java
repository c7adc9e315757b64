package io.swarm4j.agent.internal;

import io.swarm4j.agent.internal.protocol.FromTask.Cause;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.TaskRequest;
import java.util.concurrent.CompletionStage;

/** Tells an agent whether its node's data plane has opened the published ports of a service. */
public interface PublishedPorts {
  /** The answer of a node whose process runs no data plane, or does not know the service. */
  Outcome UNKNOWN = new Outcome.Failed(Cause.NO_SUCH_TASK, "the node does not open these ports");

  /**
   * Returns {@link Outcome.Done} if all ports are open, a failure with {@link Cause#REFUSED} that
   * names a closed port, or {@link #UNKNOWN}. This method must not block.
   */
  CompletionStage<Outcome> check(TaskRequest.CheckPorts request);
}
