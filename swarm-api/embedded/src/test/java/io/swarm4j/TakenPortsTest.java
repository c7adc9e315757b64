package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests services whose published port another program has on 127.0.0.1. */
@Timeout(60)
class TakenPortsTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private static Swarm start(boolean onLocalhost) {
    return Swarm.builder()
        .publishOnLocalhost(onLocalhost)
        .image(
            "hello",
            task -> {
              task.serve(7000, client -> client.getOutputStream().write('x'));
              task.awaitStop();
            })
        .start();
  }

  private static ServerSocket otherProgram() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
  }

  private static ServiceSpec web(int port, PortSpec.PublishMode mode) {
    ServiceSpec spec = ServiceSpec.of("web", "hello");
    return spec.withEndpoint(
        EndpointSpec.publish(new PortSpec("", PortSpec.Protocol.TCP, 7000, port, mode, List.of())));
  }

  private static Task awaitWaitingTask(Swarm swarm) {
    Predicate<Task> waits = task -> task.status().err().contains("cannot be opened");
    assertThat(swarm.await(view -> view.tasks().stream().anyMatch(waits), LIMIT)).isTrue();
    return swarm.services().tasks("web").stream().filter(waits).findFirst().orElseThrow();
  }

  @ParameterizedTest
  @EnumSource(PortSpec.PublishMode.class)
  void aNewTaskStaysInStartingUntilItsPortIsFree(PortSpec.PublishMode mode) throws IOException {
    try (Swarm swarm = start(true)) {
      Task waiting;
      int port;
      // A port in host mode is open only on the node's own address.
      String address =
          mode == PortSpec.PublishMode.HOST
              ? swarm.nodes().list().getFirst().status().address()
              : "127.0.0.1";
      try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getByName(address))) {
        port = other.getLocalPort();
        swarm.services().create(web(port, mode));
        waiting = awaitWaitingTask(swarm);

        assertThat(waiting.state()).isEqualTo(TaskState.STARTING);
        assertThat(waiting.status().err()).contains("the published port " + port);
      }

      swarm.services().awaitConverged("web", LIMIT);

      assertThat(swarm.services().tasks("web")).extracting(Task::id).containsExactly(waiting.id());
      try (Socket client = new Socket(address, port)) {
        assertThat(client.getInputStream().read()).isEqualTo('x');
      }
    }
  }

  @Test
  void anUpdateStopsNoTaskWhileItsNewPortIsTaken() throws IOException {
    try (Swarm swarm = start(true);
        ServerSocket other = otherProgram()) {
      swarm.services().create(ServiceSpec.of("web", "hello").withPort(0, 7000));
      swarm.services().awaitConverged("web", LIMIT);
      Task running = swarm.services().tasks("web").getFirst();

      swarm.services().update("web", spec -> spec.withPort(other.getLocalPort(), 7000));
      awaitWaitingTask(swarm);

      assertThat(swarm.services().tasks("web"))
          .filteredOn(task -> task.id().equals(running.id()))
          .singleElement()
          .matches(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING);
      other.close();
      swarm.services().awaitConverged("web", LIMIT);
    }
  }

  @Test
  void aSwarmThatDoesNotPublishOnLocalhostConverges() throws IOException {
    try (Swarm swarm = start(false);
        ServerSocket other = otherProgram()) {
      swarm.services().create(web(other.getLocalPort(), PortSpec.PublishMode.INGRESS));

      swarm.services().awaitConverged("web", LIMIT);

      assertThat(swarm.services().tasks("web"))
          .extracting(Task::state)
          .containsExactly(TaskState.RUNNING);
    }
  }
}
