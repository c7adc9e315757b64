package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.ImageUse;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.Volumes;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.TaskId;
import io.swarm4j.store.View;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Forwards each call to another runtime. A decorator overrides the methods that it changes. */
public abstract class ForwardingRuntime implements Runtime, VolumeStorage.Provider {
  private final Runtime runtime;

  protected ForwardingRuntime(Runtime runtime) {
    this.runtime = runtime;
  }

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
    return runtime.describe();
  }

  @Override
  public Optional<String> outage() {
    return runtime.outage();
  }

  @Override
  public Container create(TaskContext task) {
    return runtime.create(task);
  }

  @Override
  public List<Fault> unanswerable(ContainerSpec spec) {
    return runtime.unanswerable(spec);
  }

  @Override
  public Volumes volumes() {
    return runtime.volumes();
  }

  @Override
  public List<VolumeStorage> storages(String image, boolean ofProject) {
    return VolumeStorage.Provider.of(runtime, image, ofProject);
  }

  @Override
  public void identify(NodeId node) {
    runtime.identify(node);
  }

  @Override
  public void locate(Path dataDirectory) {
    runtime.locate(dataDirectory);
  }

  @Override
  public CompletionStage<List<Finding>> diagnose(Supplier<View> state) {
    return runtime.diagnose(state);
  }

  @Override
  public CompletionStage<List<Container>> recover() {
    return runtime.recover();
  }

  @Override
  public Map<TaskId, AutoCloseable> silence() {
    return runtime.silence();
  }

  @Override
  public Set<TaskId> detachableTasks() {
    return runtime.detachableTasks();
  }

  @Override
  public void detach() {
    runtime.detach();
  }

  @Override
  public void close() {
    runtime.close();
  }
}
