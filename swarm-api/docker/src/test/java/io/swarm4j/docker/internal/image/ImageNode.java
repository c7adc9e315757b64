package io.swarm4j.docker.internal.image;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.docker.PullPolicy;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.time.RealTime;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;

/** The parts of one run of a Docker runtime that pull and remove images. */
final class ImageNode implements ImageCollector.Disk {
  static final Duration MAX_AGE = Duration.ofDays(1);

  final PulledImages pulled;
  private final EngineImages images;
  private final ImageCollector collector;
  private final DoubleSupplier diskPercent;

  /** Starts a node, whose own containers are those with an id that begins with "task". */
  ImageNode(
      EngineConnection engine,
      Path record,
      PullPolicy policy,
      DoubleSupplier diskPercent,
      Consumer<String> removeContainer) {
    this.diskPercent = diskPercent;
    pulled = new PulledImages(record);
    images =
        new EngineImages(
            engine, new RealTime(), policy, image -> Optional.empty(), pulled, () -> "w1");
    collector =
        new ImageCollector(
            engine,
            images,
            pulled,
            new ImageCollector.Limits(MAX_AGE, 85),
            this,
            new ImageCollector.TaskContainers(id -> id.startsWith("task"), removeContainer));
  }

  /** Prepares the image of a task, and returns its id. */
  String run(ScopeId scope, String image, String password) {
    Payload login = password == null ? null : Payload.of("{\"password\": \"" + password + "\"}");
    return run(scope, ServiceSpec.of("web", image).withRegistryLogin(login));
  }

  String run(ScopeId scope, ServiceSpec spec) {
    TaskContext task =
        new TaskContext(
            null,
            spec,
            "web.1",
            Map.of(),
            "web",
            List.of(),
            null,
            "",
            scope,
            scope != null,
            List.of());
    try {
      return images.ensure(task, progress -> {}, cancel -> {}).getId();
    } catch (InterruptedException stop) {
      throw new IllegalStateException(stop);
    }
  }

  void collect(PulledImages.Report report, Instant now) {
    try {
      collector.collect(report, now);
    } catch (InterruptedException stop) {
      throw new IllegalStateException(stop);
    }
  }

  String trouble() {
    return collector.trouble();
  }

  @Override
  public double usedPercent() {
    return diskPercent.getAsDouble();
  }

  @Override
  public String describe(Predicate<String> isPulled) {
    return "the disk is full";
  }
}
