package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the API replaces a stale socket file, but never any other file. */
class SocketFilesTest {
  private static Swarm swarm;
  @TempDir Path folder;

  @BeforeAll
  static void start() {
    swarm = Swarm.builder().name("socket-files").network(false).start();
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  private EngineApi listen(Path path) {
    return EngineApi.of(swarm, "m1").unixSocket(path).start();
  }

  @Test
  void aFileOfTheUserIsKept() throws IOException {
    Path notes = Files.writeString(folder.resolve("notes.txt"), "the work of years");
    Path link = Files.createSymbolicLink(folder.resolve("link"), notes);

    for (Path taken : new Path[] {notes, link, Files.createDirectory(folder.resolve("empty"))}) {
      assertThatThrownBy(() -> listen(taken))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining(taken + ": the path is a file, not a socket");
      assertThat(taken).exists();
    }
    assertThat(notes).hasContent("the work of years");
  }

  @Test
  void aDeadSocketIsReplaced() throws IOException {
    Path path = folder.resolve("docker.sock");
    try (ServerSocketChannel earlier = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      earlier.bind(UnixDomainSocketAddress.of(path));
      assertThatThrownBy(() -> listen(path)).hasMessageContaining("another process already");
    }
    assertThat(path).exists();

    listen(path).close();

    assertThat(path).doesNotExist();
  }
}
