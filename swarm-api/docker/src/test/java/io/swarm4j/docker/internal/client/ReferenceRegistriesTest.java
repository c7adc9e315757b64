package io.swarm4j.docker.internal.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.model.AuthConfig;
import com.sun.net.httpserver.HttpServer;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.testing.DockerCli;
import io.swarm4j.testing.Surroundings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/**
 * Checks that the product and the docker CLI choose the logins that {@code registries.txt} lists.
 */
@Timeout(120)
class ReferenceRegistriesTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir Path folder;

  @ParameterizedTest
  @CsvFileSource(resources = "registries.txt", delimiter = '|')
  void aNodeChoosesTheLoginOfTheListedRegistry(String image, String registry, boolean accepted)
      throws IOException {
    storeLogins(image, registry);

    assertThat(new StoredLogins(folder, "none-", "").find(image))
        .map(AuthConfig::getPassword)
        .contains(registry);
    assertThat(catchThrowable(() -> ContainerSpec.of(image)) == null).isEqualTo(accepted);
  }

  @Tag("integration")
  @ParameterizedTest
  @CsvFileSource(resources = "registries.txt", delimiter = '|')
  void theDockerCliChoosesTheLoginOfTheListedRegistry(
      String image, String registry, boolean inSpec, boolean accepted) throws IOException {
    DockerCli.requireInstalled();
    storeLogins(image, registry);
    List<String> sent = new CopyOnWriteArrayList<>();
    HttpServer engine = engineThatNotesPasswords(sent);
    try {
      DockerCli cli =
          new DockerCli(
              DockerCli.installed().get(0),
              "tcp://127.0.0.1:" + engine.getAddress().getPort(),
              folder);
      Surroundings.require(
          !cli.run("--version").ok().matches("Docker version (1|2[0-4]).*"),
          "a docker CLI of version 25 or later");

      DockerCli.Said said = cli.run("pull", image);

      assertThat(sent).as(said.err()).isEqualTo(accepted ? List.of(registry) : List.of());
      assertThat(said.exit() == 0).as(said.err()).isEqualTo(accepted);
    } finally {
      engine.stop(0);
    }
  }

  /**
   * Stores a login for each registry that the image could have, with the registry as its password.
   */
  private void storeLogins(String image, String registry) throws IOException {
    ObjectNode config = JSON.createObjectNode();
    ObjectNode logins = config.putObject("auths");
    for (String each :
        new LinkedHashSet<>(
            List.of("https://index.docker.io/v1/", image.split("/", -1)[0], registry))) {
      logins
          .putObject(each)
          .put("auth", Base64.getEncoder().encodeToString(("ann:" + each).getBytes(UTF_8)));
    }
    Files.writeString(folder.resolve("config.json"), config.toString());
  }

  private static HttpServer engineThatNotesPasswords(List<String> sent) throws IOException {
    HttpServer engine =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    engine.createContext(
        "/",
        exchange -> {
          if (exchange.getRequestURI().getPath().endsWith("/images/create")) {
            byte[] login =
                Base64.getUrlDecoder()
                    .decode(exchange.getRequestHeaders().getFirst("X-Registry-Auth"));
            sent.add(JSON.readTree(login).path("password").asText());
          }
          exchange.getResponseHeaders().add("Api-Version", "1.44");
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    engine.start();
    return engine;
  }
}
