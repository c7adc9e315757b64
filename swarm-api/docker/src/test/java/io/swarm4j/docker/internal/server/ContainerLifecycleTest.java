package io.swarm4j.docker.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.docker.internal.server.ContainerLifecycle.Ending;
import io.swarm4j.docker.internal.server.ContainerLifecycle.Progress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ContainerLifecycleTest {
  private final ContainerLifecycle lifecycle = new ContainerLifecycle(Progress.PULLING);

  @Test
  void theExitOfAStoppedContainerIsReportedOnce() {
    lifecycle.creating();
    lifecycle.starting();
    lifecycle.started();
    lifecycle.signal();
    assertThat(lifecycle.ending()).isEqualTo(Ending.SIGNALLED);
    assertThat(lifecycle.hasEnded()).isFalse();

    assertThat(lifecycle.exit()).isTrue();

    assertThat(lifecycle.exit()).isFalse();
    assertThat(lifecycle.disappear()).isFalse();
  }

  @Test
  void anExitBeforeTheAnswerToTheStartIsNotForgotten() {
    lifecycle.creating();
    lifecycle.starting();
    assertThat(lifecycle.exit()).isTrue();
    assertThat(lifecycle.progress()).isEqualTo(Progress.STARTING);

    lifecycle.started();
    lifecycle.signal();

    assertThat(lifecycle.ending()).isEqualTo(Ending.EXITED);
  }

  @ParameterizedTest
  @EnumSource
  void aRemovalByAnotherClientEndsOnlyATaskThatHasStarted(Progress progress) {
    ContainerLifecycle pruned = new ContainerLifecycle(progress);

    assertThat(pruned.disappear()).isEqualTo(progress == Progress.STARTED);
    assertThat(pruned.hasEnded()).isEqualTo(progress == Progress.STARTED);
  }

  @Test
  void anAbandonedTaskStaysAbandoned() {
    lifecycle.abandon();
    lifecycle.creating();
    lifecycle.signal();

    assertThat(lifecycle.exit()).isFalse();
    assertThat(lifecycle.isAbandoned()).isTrue();
  }
}
