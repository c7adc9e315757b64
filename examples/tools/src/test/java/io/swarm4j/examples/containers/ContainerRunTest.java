package io.swarm4j.examples.containers;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.swarm4j.examples.ExamplesHome;
import io.swarm4j.testing.DockerHosts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs one sequence of {@code examples/run container-faults} with every event. */
@Tag("integration")
@Timeout(900)
class ContainerRunTest {
  @TempDir Path home;

  @BeforeAll
  static void requireEngine() {
    DockerHosts.require();
  }

  /** The seed is odd, so the sequence begins with containers that the last release has detached. */
  @Test
  void tutorialKeepsItsRowsThroughEveryEvent() {
    ContainerRun run = new ContainerRun(ExamplesHome.file(""), List.of(Event.values()), null);

    assertThatCode(() -> run.check(1, home, System.out::println)).doesNotThrowAnyException();
  }

  /** The start of three machines is too slow for the check of each change. */
  @Test
  @Tag("engines")
  void databaseKeepsItsRowsThroughMovesAndARestore() {
    ContainerRun run = new ContainerRun(ExamplesHome.file(""), List.of(), null);

    assertThatCode(() -> run.checkMoves(home, System.out::println, sequence -> sequence.play(12)))
        .doesNotThrowAnyException();
  }

  @Test
  void composeFileKeepsWhatDockerComposeKeeps() {
    List<Event> events = List.of(Event.REBOOT, Event.CLOSE, Event.MOVED_TAG, Event.DOCKER_STOP);
    ContainerRun run = new ContainerRun(ExamplesHome.file(""), events, null);

    assertThatCode(() -> run.checkBesideCompose(3, home, System.out::println))
        .doesNotThrowAnyException();
  }
}
