package io.swarm4j.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.commons.support.ReflectionSupport.findMethod;
import static org.junit.platform.commons.support.ReflectionSupport.invokeMethod;

import com.github.dockerjava.api.command.PullImageCmd;
import com.github.dockerjava.api.model.AuthConfig;
import com.sun.net.httpserver.HttpServer;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.PullPolicy;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.StoredLogins;
import io.swarm4j.docker.internal.image.EngineImages;
import io.swarm4j.model.internal.ImageSupport;
import io.swarm4j.time.RealTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/**
 * Checks the six forms of an image reference against {@code image-forms.txt}. The forms are stored,
 * compared between nodes, or decide which images a tenant may run.
 */
class ImageFormsTest {
  private static HttpServer stub;
  private static EngineConnection engine;
  private static EngineImages images;

  @BeforeAll
  static void connectToAnEngineThatOnlyAnswersPings() throws IOException {
    stub = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    stub.createContext(
        "/",
        exchange -> {
          exchange.getResponseHeaders().add("Api-Version", "1.44");
          exchange.sendResponseHeaders(200, 2);
          exchange.getResponseBody().write("OK".getBytes(UTF_8));
          exchange.close();
        });
    stub.start();
    EngineAddress address = EngineAddress.of("tcp://127.0.0.1:" + stub.getAddress().getPort());
    engine = EngineConnection.open(address, Duration.ofSeconds(60));
    images =
        new EngineImages(
            engine, new RealTime(), PullPolicy.ALWAYS, image -> Optional.empty(), null, null);
  }

  @AfterAll
  static void disconnect() {
    engine.close();
    stub.stop(0);
  }

  @ParameterizedTest
  @CsvFileSource(resources = "image-forms.txt", delimiter = '|')
  void eachUserOfAReferenceDerivesItsPinnedForm(
      String image,
      String registered,
      String listed,
      String pulled,
      String login,
      String qualified,
      String shown)
      throws ClassNotFoundException {
    assertThat(ImageSupport.normalized(image)).isEqualTo(registered);
    assertThat(call("docker.internal.image.ImageStore", "normalized", image)).isEqualTo(listed);
    assertThat(pull(image)).isEqualTo(pulled);
    assertThat(StoredLogins.registry(image)).isEqualTo(login);
    assertThat(call("internal.admission.PolicyRules", "qualified", image)).isEqualTo(qualified);
    assertThat(call("engine.internal.routes.ImageRoutes", "tag", image)).isEqualTo(shown);
  }

  /** Returns the repository and the tag of the command that would pull an image. */
  private static String pull(String image) {
    PullImageCmd command =
        (PullImageCmd)
            invokeMethod(
                findMethod(
                        EngineImages.class, "command", String.class, String.class, AuthConfig.class)
                    .orElseThrow(),
                images,
                image,
                "",
                null);
    return command.getRepository() + " \"" + command.getTag() + "\"";
  }

  private static String call(String owner, String method, String image)
      throws ClassNotFoundException {
    Class<?> type = Class.forName("io.swarm4j." + owner);
    return (String) invokeMethod(findMethod(type, method, String.class).orElseThrow(), null, image);
  }
}
