package io.swarm4j.docker.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.github.dockerjava.api.exception.InternalServerErrorException;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class EngineFailuresTest {

  @ParameterizedTest
  @ValueSource(strings = {"en-US", "ar-EG"})
  void theTextIsTheEnginesOwnUnderEachLocale(String locale) {
    Locale before = Locale.getDefault();
    Locale.setDefault(Locale.forLanguageTag(locale));
    try {
      assertThat(EngineFailures.text(new InternalServerErrorException("wedged")))
          .isEqualTo("wedged");
    } finally {
      Locale.setDefault(before);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMissingOrAbandonedSocketIsReportedWithoutALogLineOfTheHttpClient(
      boolean socketExists, @TempDir Path folder) throws IOException {
    Path socket = folder.resolve("engine.sock");
    if (socketExists) {
      ServerSocketChannel.open(StandardProtocolFamily.UNIX)
          .bind(UnixDomainSocketAddress.of(socket))
          .close();
    }
    EngineAddress address = EngineAddress.of("unix://" + socket);
    Logger library = (Logger) LoggerFactory.getLogger("com.github.dockerjava");
    Level before = library.getLevel();
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    library.setLevel(Level.INFO);
    library.addAppender(log);
    try {
      assertThatThrownBy(() -> EngineConnection.open(address, Duration.ofMinutes(1)))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContainingAll("no Docker Engine answers at " + address, "start the engine");
    } finally {
      library.detachAppender(log);
      library.setLevel(before);
    }

    String thread = Thread.currentThread().getName();
    assertThat(log.list).noneMatch(event -> event.getThreadName().equals(thread));
  }

  @Test
  void aForbiddenSocketNamesTheGroup() {
    RuntimeException denied = new RuntimeException(new SocketException("Permission denied"));

    assertThat(
            ConnectErrors.explain(EngineAddress.of("unix:///absent.sock"), Duration.ZERO, denied))
        .contains("has no permission", "normally docker")
        .doesNotContain("start the engine");
  }
}
