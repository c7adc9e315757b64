package io.swarm4j.assembly.internal;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.ImageUse;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.Volumes;
import io.swarm4j.agent.internal.RecordedVolumes;
import io.swarm4j.agent.internal.UnknownImage;
import io.swarm4j.agent.internal.VolumeStorage;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeDescription.Images;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.ImageSupport;
import io.swarm4j.model.internal.JavaImages;
import io.swarm4j.store.View;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Combines several runtimes on one node. A task runs on the first runtime that has registered its
 * image, or else on the first runtime that can pull images. If any runtime has an outage, the whole
 * node reports an outage.
 */
public final class CompositeRuntime implements Runtime, VolumeStorage.Provider {
  private final List<Runtime> runtimes;

  private CompositeRuntime(List<Runtime> runtimes) {
    this.runtimes = List.copyOf(runtimes);
  }

  /**
   * Creates the given runtimes and combines them. If the creation of a runtime fails, the runtimes
   * created so far are closed.
   *
   * @param parts the factories of the runtimes; must not be empty
   */
  public static Runtime of(List<Supplier<Runtime>> parts) {
    List<Runtime> made = new ArrayList<>();
    try {
      parts.forEach(part -> made.add(part.get()));
    } catch (RuntimeException failure) {
      endAll(made, Runtime::close);
      throw failure;
    }
    return made.size() == 1 ? made.getFirst() : new CompositeRuntime(made);
  }

  /**
   * Returns one node description that combines all runtimes. It is based on the description of the
   * first runtime that can pull images, or of the first runtime if none can. The labels, images and
   * problems of all runtimes are added to it. So are the singletons, shards and jobs that the
   * runtimes declare.
   */
  @Override
  public NodeDescription describe() {
    List<NodeDescription> all = runtimes.stream().map(Runtime::describe).toList();
    Optional<NodeDescription> pulling = all.stream().filter(CompositeRuntime::pulls).findFirst();
    NodeDescription main = pulling.orElse(all.getFirst());
    Map<String, String> labels = new LinkedHashMap<>();
    all.forEach(each -> labels.putAll(each.engineLabels()));
    labels.putAll(JavaImages.labels(all));
    List<String> registered =
        all.stream()
            .flatMap(each -> Stream.ofNullable(each.images()))
            .flatMap(images -> images.registered().stream())
            .toList();
    return main.withEngineLabels(labels)
        .withImages(new Images(registered, pulling.isPresent()))
        .withDeclared(all.stream().flatMap(each -> each.declared().stream()).toList())
        .withStuckRemovals(all.stream().flatMap(each -> each.stuckRemovals().stream()).toList())
        .withTrouble(
            String.join(
                "; ",
                all.stream().map(NodeDescription::trouble).filter(t -> !t.isEmpty()).toList()));
  }

  private static boolean pulls(NodeDescription description) {
    return description.images() == null || description.images().pulls();
  }

  private Runtime runtimeOf(String reference) {
    String image = ImageSupport.normalized(reference);
    Runtime chosen = runtimes.getFirst();
    ImageSupport best = ImageSupport.LACKS;
    for (Runtime runtime : runtimes) {
      ImageSupport support = ImageSupport.of(runtime.describe().images(), image);
      if (support.compareTo(best) > 0) {
        chosen = runtime;
        best = support;
      }
    }
    return chosen;
  }

  @Override
  public Container create(TaskContext task) {
    ContainerSpec spec = task.service().task().container();
    Images offered = describe().images();
    if (offered != null
        && ImageSupport.of(offered, ImageSupport.normalized(spec.image())) == ImageSupport.LACKS) {
      throw UnknownImage.failure(spec.image(), offered.registered());
    }
    return runtimeOf(spec.image()).create(task);
  }

  @Override
  public Optional<String> outage() {
    return runtimes.stream().flatMap(runtime -> runtime.outage().stream()).findFirst();
  }

  @Override
  public List<Fault> unanswerable(ContainerSpec spec) {
    return runtimeOf(spec.image()).unanswerable(spec);
  }

  @Override
  public CompletionStage<?> deleteVolumes(@Nullable ScopeId scope, String name) {
    return fromAll(runtime -> runtime.deleteVolumes(scope, name).thenApply(_ -> List.of()));
  }

  @Override
  public CompletionStage<List<Volumes.Held>> heldVolumes() {
    return fromAll(runtime -> runtime.heldVolumes().thenApply(list -> List.of(list)))
        .thenApply(lists ->
            lists.stream().allMatch(RecordedVolumes::isUnlisted)
                ? RecordedVolumes.UNLISTED
                : lists.stream().flatMap(List::stream).toList());
  }

  @Override
  public List<ImageUse> imageUses() {
    return runtimes.stream().flatMap(runtime -> runtime.imageUses().stream()).toList();
  }

  @Override
  public void releaseImages(Set<ImageUse> unneeded, Set<ImageUse> abandoned) {
    runtimes.forEach(runtime -> runtime.releaseImages(unneeded, abandoned));
  }

  @Override
  public void releaseImages(
      Set<ImageUse> unneeded, Set<ImageUse> abandoned, Set<ImageUse> superseded) {
    runtimes.forEach(runtime -> runtime.releaseImages(unneeded, abandoned, superseded));
  }

  @Override
  public Volumes volumes() {
    return new Volumes() {
      @Override
      public CompletionStage<List<Volume>> list() {
        return fromAll(runtime -> runtime.volumes().list());
      }

      @Override
      public CompletionStage<Boolean> remove(String name) {
        return fromAll(runtime -> runtime.volumes().remove(name).thenApply(List::of))
            .thenApply(removed -> removed.contains(true));
      }
    };
  }

  @Override
  public List<VolumeStorage> storages(String image, boolean ofProject) {
    return Stream.concat(Stream.of(runtimeOf(image)), runtimes.stream())
        .distinct()
        .flatMap(runtime -> VolumeStorage.Provider.of(runtime, image, ofProject).stream())
        .toList();
  }

  @Override
  public void identify(NodeId node) {
    runtimes.forEach(runtime -> runtime.identify(node));
  }

  @Override
  public void locate(Path dataDirectory) {
    runtimes.forEach(runtime -> runtime.locate(dataDirectory));
  }

  @Override
  public CompletionStage<List<Finding>> diagnose(Supplier<View> state) {
    return fromAll(runtime -> runtime.diagnose(state));
  }

  @Override
  public CompletionStage<List<Container>> recover() {
    return fromAll(Runtime::recover);
  }

  private <T> CompletionStage<List<T>> fromAll(Function<Runtime, CompletionStage<List<T>>> ask) {
    CompletionStage<List<T>> all = CompletableFuture.completedFuture(List.of());
    for (Runtime runtime : runtimes) {
      all =
          all.thenCombine(
              ask.apply(runtime), (a, b) -> Stream.concat(a.stream(), b.stream()).toList());
    }
    return all;
  }

  @Override
  public Map<TaskId, AutoCloseable> silence() {
    Map<TaskId, AutoCloseable> held = new LinkedHashMap<>();
    runtimes.forEach(runtime -> held.putAll(runtime.silence()));
    return held;
  }

  @Override
  public Set<TaskId> detachableTasks() {
    return runtimes.stream()
        .flatMap(runtime -> runtime.detachableTasks().stream())
        .collect(Collectors.toSet());
  }

  @Override
  public void detach() {
    endAll(runtimes, Runtime::detach);
  }

  @Override
  public void close() {
    endAll(runtimes, Runtime::close);
  }

  /** Ends every runtime, even if an earlier runtime throws. */
  private static void endAll(List<Runtime> open, Consumer<Runtime> end) {
    if (!open.isEmpty()) {
      try {
        end.accept(open.getFirst());
      } finally {
        endAll(open.subList(1, open.size()), end);
      }
    }
  }
}
