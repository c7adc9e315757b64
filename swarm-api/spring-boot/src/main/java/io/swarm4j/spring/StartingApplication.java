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
 * A runtime without images whose purpose is to keep tasks off this member while the Spring
 * application is starting. It reports an outage until the application's beans are ready, so the
 * scheduler assigns no tasks here. Such tasks would stall until the start has finished. The member
 * still votes in elections during that time.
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
