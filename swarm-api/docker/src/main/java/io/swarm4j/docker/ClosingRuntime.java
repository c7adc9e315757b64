package io.swarm4j.docker;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.ImageUse;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.Volumes;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.ScopeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A runtime that delegates to another runtime, and releases further resources after that runtime
 * has been closed.
 *
 * @param runtime the runtime to delegate to
 * @param completion adds information to the node description that the delegate returns
 * @param afterwards runs after the delegate has been closed, even if closing it fails
 */
record ClosingRuntime(
    Runtime runtime, UnaryOperator<NodeDescription> completion, Runnable afterwards)
    implements Runtime {

  @Override
  public CompletionStage<?> deleteVolumes(@Nullable ScopeId scope, String name) {
    return runtime.deleteVolumes(scope, name);
  }

  @Override
  public CompletionStage<List<Volumes.Held>> heldVolumes() {
    return runtime.heldVolumes();
  }

  @Override
  public List<ImageUse> imageUses() {
    return runtime.imageUses();
  }

  @Override
  public void releaseImages(Set<ImageUse> unneeded, Set<ImageUse> abandoned) {
    runtime.releaseImages(unneeded, abandoned);
  }

  @Override
  public void releaseImages(
      Set<ImageUse> unneeded, Set<ImageUse> abandoned, Set<ImageUse> superseded) {
    runtime.releaseImages(unneeded, abandoned, superseded);
  }

  @Override
  public NodeDescription describe() {
    return completion.apply(runtime.describe());
  }

  @Override
  public Container create(TaskContext task) {
    return runtime.create(task);
  }

  @Override
  public Optional<String> outage() {
    return runtime.outage();
  }

  @Override
  public List<Fault> unanswerable(ContainerSpec spec) {
    return runtime.unanswerable(spec);
  }

  @Override
  public CompletionStage<List<Container>> recover() {
    return runtime.recover();
  }

  @Override
  public void close() {
    try {
      runtime.close();
    } finally {
      afterwards.run();
    }
  }
}
