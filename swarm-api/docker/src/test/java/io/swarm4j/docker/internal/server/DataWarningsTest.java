package io.swarm4j.docker.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataWarningsTest {
  @ParameterizedTest
  @CsvSource({
    "A, unix:///one.sock, /one, false",
    "A, unix:///two.sock, /one, false",
    "A, unix:///one.sock, /moved, false",
    "A, unix:///two.sock, /two, true",
    "B, unix:///one.sock, /one, true"
  })
  void anotherEngineIsRecognizedEvenIfItHasTheSameId(
      String id, String address, String root, boolean another) {
    List<String> former = List.of("A", "unix:///one.sock", "/one");

    assertThat(DataWarnings.isAnotherEngine(former, List.of(id, address, root))).isEqualTo(another);
  }
}
