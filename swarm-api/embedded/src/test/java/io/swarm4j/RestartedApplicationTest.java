package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.jvm.JvmRuntime;
import io.swarm4j.model.ConfigId;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.SecretId;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UnavailableException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Covers what a program needs that runs unchanged at every start of its application. */
class RestartedApplicationTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir Path data;

  @Test
  void applyCreatesAnObjectOnceAndAddsAVersionOnlyForOtherContent() {
    try (Swarm swarm = Swarm.builder().start()) {
      NetworkSpec back = NetworkSpec.overlay("back");
      NetworkId network = swarm.networks().apply(back).id();
      SecretId secret = swarm.secrets().apply(SecretSpec.of("key", "one")).id();
      ConfigId config = swarm.configs().apply(ConfigSpec.of("settings", "a")).id();

      assertThat(swarm.networks().apply(back).id()).isEqualTo(network);
      assertThat(swarm.secrets().apply(SecretSpec.of("key", "one")).id()).isEqualTo(secret);
      assertThat(swarm.configs().apply(ConfigSpec.of("settings", "a")).id()).isEqualTo(config);
      assertThat(swarm.secrets().apply(SecretSpec.of("key", "two")).id()).isNotEqualTo(secret);
      assertThat(swarm.configs().apply(ConfigSpec.of("settings", "b")).id()).isNotEqualTo(config);
      assertThatThrownBy(() -> swarm.networks().apply(back.withInternal(true)))
          .isInstanceOf(ConflictException.class);
    }
  }

  @Test
  void detachStopsJavaTasksAndReleasesTheDataDirectory() {
    AtomicInteger stops = new AtomicInteger();
    Swarm.Builder builder =
        Swarm.builder()
            .dataDirectory(data)
            .image(
                "java",
                task -> {
                  task.awaitStop();
                  stops.incrementAndGet();
                });
    for (int start = 1; start <= 2; start++) {
      try (Swarm swarm = builder.start()) {
        swarm.services().apply(ServiceSpec.of("java", "java"));
        swarm.services().awaitConverged("java", LIMIT);

        swarm.detach();

        assertThat(stops).hasValue(start);
        assertThatThrownBy(() -> swarm.networks().apply(NetworkSpec.overlay("back")))
            .isInstanceOf(UnavailableException.class);
      }
    }
  }

  @Test
  void aRuntimeThatCannotDetachIsClosed() {
    AtomicInteger closes = new AtomicInteger();
    RuntimeFactory plain =
        (node, time, loop) -> {
          JvmRuntime real = JvmRuntime.builder(time).build();
          return new io.swarm4j.agent.Runtime() {
            @Override
            public NodeDescription describe() {
              return real.describe();
            }

            @Override
            public CompletionStage<List<Container>> recover() {
              return real.recover();
            }

            @Override
            public Container create(TaskContext task) {
              return real.create(task);
            }

            @Override
            public void close() {
              closes.incrementAndGet();
              real.close();
            }
          };
        };

    Swarm.builder().dataDirectory(data).runtime(plain).start().detach();

    assertThat(closes).hasPositiveValue();
  }

  @Test
  void dockerWithoutItsArtifactNamesTheDependency() {
    assertThatThrownBy(() -> Swarm.builder().docker().start())
        .hasMessageContaining("io.swarm4j:swarm-docker");
  }
}
