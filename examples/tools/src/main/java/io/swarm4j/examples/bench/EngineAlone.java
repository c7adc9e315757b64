package io.swarm4j.examples.bench;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Starts containers directly on a Docker Engine from several threads. This gives the minimum time
 * that any orchestrator needs.
 */
final class EngineAlone implements AutoCloseable {
  private static final int THREADS = 8;
  private static final Map<String, String> LABEL = Map.of("docker-bench", "alone");

  private final String image;
  private final DockerClient engine;

  EngineAlone(String address, String image) {
    this.image = image;
    DefaultDockerClientConfig config =
        DefaultDockerClientConfig.createDefaultConfigBuilder()
            .withDockerHost(address)
            .withApiVersion("1.41")
            .build();
    this.engine =
        DockerClientImpl.getInstance(
            config,
            new ZerodepDockerHttpClient.Builder().dockerHost(config.getDockerHost()).build());
  }

  /** Creates and starts {@code count} containers, and waits until all have started. */
  void create(int count) {
    inParallel(Collections.nCopies(count, image), any -> createOne());
  }

  /** Stops each container, and then starts another one in its place. */
  void replace() {
    inParallel(
        containers(),
        old -> {
          engine.stopContainerCmd(old.getId()).exec();
          createOne();
        });
  }

  private static <T> void inParallel(List<T> items, Consumer<T> work) {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try {
      CompletableFuture.allOf(
              items.stream()
                  .map(item -> CompletableFuture.runAsync(() -> work.accept(item), threads))
                  .toArray(CompletableFuture<?>[]::new))
          .orTimeout(3, TimeUnit.MINUTES)
          .join();
    } finally {
      threads.shutdownNow();
    }
  }

  private List<Container> containers() {
    return engine.listContainersCmd().withShowAll(true).withLabelFilter(LABEL).exec();
  }

  private void createOne() {
    String id = engine.createContainerCmd(image).withLabels(LABEL).exec().getId();
    engine.startContainerCmd(id).exec();
    engine.inspectContainerCmd(id).exec();
  }

  void remove() {
    inParallel(
        containers(), each -> engine.removeContainerCmd(each.getId()).withForce(true).exec());
  }

  @Override
  public void close() {
    try {
      engine.close();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
