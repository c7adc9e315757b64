package io.swarm4j.assembly.internal;

import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.internal.ForwardingRuntime;
import io.swarm4j.model.NodeDescription;
import java.util.function.UnaryOperator;

/**
 * Wraps a runtime and adds the node's own details, such as its name, labels and credentials, to the
 * runtime's description.
 */
final class DescribedRuntime extends ForwardingRuntime {
  private final UnaryOperator<NodeDescription> completion;

  DescribedRuntime(UnaryOperator<NodeDescription> completion, Runtime runtime) {
    super(runtime);
    this.completion = completion;
  }

  @Override
  public NodeDescription describe() {
    return completion.apply(super.describe());
  }
}
