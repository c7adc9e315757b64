package io.swarm4j.docker.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.exception.InternalServerErrorException;
import io.swarm4j.docker.EngineAddress;
import java.net.SocketException;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  @Test
  void aForbiddenSocketNamesTheGroup() {
    RuntimeException denied = new RuntimeException(new SocketException("Permission denied"));

    assertThat(ConnectErrors.explain(EngineAddress.of("unix:///absent.sock"), denied))
        .contains("has no permission", "normally docker")
        .doesNotContain("start the engine");
  }
}
