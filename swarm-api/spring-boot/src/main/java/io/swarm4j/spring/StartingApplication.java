package io.swarm4j.spring;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.SwarmException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * A placeholder runtime that has no images and reports an outage until the application's beans are
 * ready. The outage keeps the scheduler from assigning work to this member, where the work would
 * stall for the rest of the start. The member still votes in elections during that time.
 */
record StartingApplication(BooleanSupplier hasStarted) implements Runtime {

  @Override
  public Optional<String> outage() {
    return hasStarted.getAsBoolean()
        ? Optional.empty()
        : Optional.of("its application is starting");
  }

  @Override
  public NodeDescription describe() {
    return NodeDescription.UNKNOWN.withImages(new NodeDescription.Images(List.of(), false));
  }

  @Override
  public Container create(TaskContext task) {
    throw new SwarmException("no runtime of this member has the image of task " + task.name());
  }

  @Override
  public CompletionStage<List<Container>> recover() {
    return CompletableFuture.completedFuture(List.of());
  }

  @Override
  public void close() {}
}
