package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.agent.jvm.JvmRuntime;
import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.model.NodeDescription.Images;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UnavailableException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SeveralRuntimesTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  private static Swarm.Builder twoRuntimes(String name) {
    JvmImages second = JvmImages.builder().image("stock", JvmTask::awaitStop).build();
    return Swarm.builder()
        .name(name)
        .network(false)
        .image("orders", JvmTask::awaitStop)
        .addRuntime((node, time, loop) ->
            JvmRuntime.builder(time).images(second).threadPrefix("swarm-" + name).build());
  }

  @Test
  void aNodeRunsAndNamesTheImagesOfAllItsRuntimes() {
    try (Swarm swarm = twoRuntimes("both").start()) {
      for (String image : List.of("orders", "stock")) {
        swarm.services().create(ServiceSpec.of(image, image));
        swarm.services().awaitConverged(image, LONG);
      }

      assertThat(swarm.nodes().get("m1").description().images())
          .isEqualTo(new Images(List.of("orders:latest", "stock:latest"), false));
    }
  }

  @Test
  void errorForAnUnknownImageListsTheImagesOfAllRuntimes() {
    try (Swarm swarm = twoRuntimes("typo").start()) {
      ServiceSpec spec = ServiceSpec.of("app", "ordres");
      swarm
          .services()
          .create(
              spec.withTask(
                  spec.task()
                      .withRestart(
                          RestartPolicy.DEFAULT.withCondition(
                              RestartPolicy.RestartCondition.NONE))));

      assertThatThrownBy(() -> swarm.services().awaitConverged("app", LONG))
          .hasMessageContaining("no such image: ordres (registered: orders:latest, stock:latest)");
    }
  }

  @Test
  void aRuntimeThatCannotStartLeavesNoOtherRunning() {
    Swarm.Builder builder =
        twoRuntimes("unfit")
            .addRuntime((node, time, loop) -> {
              throw new UnavailableException("no engine");
            });

    assertThatThrownBy(builder::start).hasMessageContaining("no engine");
    assertThat(Thread.getAllStackTraces().keySet())
        .noneMatch(thread -> thread.getName().matches("swarm-unfit.*-runtime"));
  }
}
