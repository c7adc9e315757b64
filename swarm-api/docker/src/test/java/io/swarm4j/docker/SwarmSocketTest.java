package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.internal.ContainerAbilities;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.TestTask;
import io.swarm4j.time.RealTime;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests tasks that mount the Docker socket. */
@Tag("integration")
@Timeout(120)
class SwarmSocketTest {
  private static final String INSIDE = "/var/run/docker.sock";
  private static final String IDENTITY = "%d:%i";

  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.shared(1);

  private final String owner = "socket-test-" + UUID.randomUUID();
  private EngineAddress engine;
  private Path ofEngine;
  private SwarmSocket socket;
  private DockerRuntime runtime;

  @BeforeEach
  void open() {
    engine = EngineAddress.of(HOSTS.host(0).uri());
    ofEngine = Path.of(engine.uri().getPath());
    beginALife();
  }

  private void beginALife() {
    socket = SwarmSocket.of(engine, owner).orElseThrow();
    runtime =
        DockerRuntime.builder(new RealTime(), owner).engine(engine).swarmSocket(socket).build();
  }

  @AfterEach
  void close() {
    runtime.close();
    socket.close();
    assertThat(socket.file().getParent()).doesNotExist();
  }

  private void serve() throws IOException {
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(socket.path()));
    }
    socket.served();
  }

  private Container mounting(Path source) {
    ContainerSpec spec =
        ContainerSpec.of("swarm4j/base")
            .withCommand(List.of("sleep", "1000"))
            .withMounts(List.of(Mount.bind(source.toString(), INSIDE)));
    return runtime.create(TestTask.of(spec).context());
  }

  private static Container started(Container container) {
    container.start().toCompletableFuture().join();
    return container;
  }

  private static String inside(Container container, String format) {
    String label = "label=io.swarm4j.task=" + container.task();
    String id = HOSTS.host(0).docker("ps", "-q", "--filter", label);
    return HOSTS.host(0).docker("exec", id, "stat", "-c", format, INSIDE);
  }

  private static String outside(Path file, String format) {
    return DockerHosts.run(List.of("stat", "-c", format, file.toString()));
  }

  @Test
  void aTaskWaitsForTheNodesSocketAndGetsItWithTheRightsOfTheEngines(@TempDir Path folder)
      throws IOException {
    Container container = mounting(Files.createSymbolicLink(folder.resolve("link"), ofEngine));
    CompletableFuture<?> start = container.start().toCompletableFuture();
    Container other = started(mounting(Files.createFile(folder.resolve("other"))));
    assertThat(start).isNotDone();

    serve();
    start.join();

    assertThat(inside(container, IDENTITY)).isEqualTo(outside(socket.file(), IDENTITY));
    assertThat(inside(container, "%a %g")).isEqualTo(outside(ofEngine, "%a %g"));
    assertThat(inside(other, IDENTITY)).isEqualTo(outside(folder.resolve("other"), IDENTITY));
  }

  @Test
  void restartedNodeHasTheAgentReplaceOnlyContainersWithAStaleSocket(@TempDir Path folder)
      throws IOException {
    serve();
    Container proxy = started(mounting(ofEngine));
    started(mounting(Files.createFile(folder.resolve("other"))));
    runtime.detach();

    beginALife();

    assertThat(runtime.recover().toCompletableFuture().join())
        .hasSize(2)
        .filteredOn(each -> ((ContainerAbilities) each).defect().toCompletableFuture().isDone())
        .extracting(Container::task)
        .containsExactly(proxy.task());
    assertThat(HOSTS.host(0).docker("ps", "-q", "--filter", "label=io.swarm4j.owner=" + owner))
        .hasLineCount(2);
  }

  @Test
  void whereTheEngineDoesNotSeeItTheTaskGetsTheEngines() throws IOException {
    serve();
    Files.delete(socket.file());

    assertThat(inside(started(mounting(ofEngine)), IDENTITY))
        .isEqualTo(outside(ofEngine, IDENTITY));
  }

  @Test
  void aFolderThatAnotherUserHasMadeInItsPlaceIsRefused() throws IOException {
    Files.setAttribute(Files.createDirectory(socket.file().getParent()), "unix:uid", 65534);

    assertThatThrownBy(socket::path)
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("belongs to the user");
  }
}
