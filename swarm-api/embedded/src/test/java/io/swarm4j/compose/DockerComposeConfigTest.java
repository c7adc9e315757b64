package io.swarm4j.compose;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.compose.ComposeOptions.Meaning;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.testing.Surroundings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares the reading of a project with that of Docker Compose.
 *
 * <p>{@code docker compose config} prints a single file in which includes, extensions, profiles,
 * overrides and variables are resolved. That file must give the same services as the project.
 */
@Tag("integration")
class DockerComposeConfigTest {
  private static final Map<String, String> VARIABLES = Map.of("FROM_SHELL", "shell", "EMPTY", "");

  private static final Map<String, String> FILES =
      Map.ofEntries(
          Map.entry(".env", "TAG=1\nOWNER=main\nFROM_SHELL=file\nQUOTED=\"a ${TAG}\" # comment\n"),
          Map.entry("app.env", "A=file\nB=${TAG}\n"),
          Map.entry(
              "variables.yml",
              """
              name: shop
              services:
                app:
                  image: app:${TAG}
                  command: echo "$QUOTED" $$HOME
                  env_file: app.env
                  environment:
                    A: ${FROM_SHELL}
                    C: ${EMPTY:-default}|${EMPTY-default}|${UNSET:-${TAG}}|${TAG:+set}
                    D: ${COMPOSE_PROJECT_NAME}-db
                    OWNER:
              """),
          Map.entry(
              "include.yml",
              """
              include:
                - infra/compose.yml
                - path: [queue/compose.yml, queue/more/override.yml]
                  env_file: queue/test.env
                - {path: tools/files/compose.yml, project_directory: tools}
              services:
                app: {image: "app:${VERSION:-none}", depends_on: [db]}
              """),
          Map.entry("infra/.env", "VERSION=16\nOWNER=infra\nINIT=./sql\n"),
          Map.entry(
              "infra/compose.yml",
              """
              include: [cache/compose.yml]
              services:
                db: {image: "postgres:${VERSION:-13}", environment: [OWNER], volumes: ["${INIT}:/init"]}
              """),
          Map.entry("infra/cache/compose.yml", "services: {cache: {image: 'redis:${VERSION}'}}"),
          Map.entry("queue/.env", "VERSION=unused\n"),
          Map.entry("queue/test.env", "VERSION=4\n"),
          Map.entry("queue/compose.yml", "services: {queue: {image: 'mq:${VERSION}'}}"),
          Map.entry("queue/more/override.yml", "services: {queue: {volumes: ['./conf:/conf']}}"),
          Map.entry("tools/.env", "VERSION=9\n"),
          Map.entry(
              "tools/files/compose.yml",
              "services: {tool: {image: 'tool:${VERSION}', volumes: ['./bin:/bin']}}"),
          Map.entry(
              "extends.yml",
              """
              services:
                web:
                  extends: {file: common/base.yml, service: base}
                  environment: {B: web}
                  ports: ["8081:81"]
                  volumes: ["./own:/data"]
                worker: {extends: web, command: [work], ports: !reset []}
              """),
          Map.entry("common/base.env", "A=base\nB=base\n"),
          Map.entry(
              "common/base.yml",
              """
              services:
                base:
                  image: app:${TAG}
                  command: serve
                  restart: always
                  env_file: base.env
                  ports: ["8080:80"]
                  volumes: ["./data:/data", "./conf:/conf:ro"]
                  healthcheck: {test: ready, interval: 5s}
              """),
          Map.entry(
              "profiles.yml",
              """
              services:
                app: {image: app, depends_on: [db]}
                db: {image: db}
                ui: {image: ui, profiles: [tools], depends_on: [proxy]}
                proxy: {image: proxy, profiles: [tools, edge]}
                backup: {image: backup, profiles: [prod], secrets: [key]}
              secrets: {key: {file: absent.key}}
              """),
          Map.entry(
              "base.yml",
              """
              services:
                app:
                  image: app:1
                  command: [a, b]
                  entrypoint: run
                  environment: [A=1, B=1]
                  labels: {a: "1"}
                  ports: ["8080:80"]
                  volumes: ["./a:/data", "./b:/conf"]
                  depends_on: [db]
                  healthcheck: {test: ready, retries: 5}
                db: {image: db, ports: ["5432:5432"], command: fast, expose: [1]}
                cache: {image: cache, healthcheck: {test: ping}}
              """),
          Map.entry(
              "override.yml",
              """
              services:
                app:
                  image: app:2
                  command: c
                  environment: {B: 2, C: 2}
                  labels: [b=2]
                  ports: ["8443:443"]
                  volumes: ["./c:/data"]
                  depends_on: {cache: {condition: service_healthy}}
                  healthcheck: {interval: 1s}
                db: {ports: !override ["15432:5432"], command: null, expose: [2]}
                cache: {healthcheck: {disable: true}}
              """));

  @TempDir static Path folder;

  @BeforeAll
  static void writeTheProject() throws Exception {
    Surroundings.require(hasCompose(), "docker-compose");
    for (Map.Entry<String, String> file : FILES.entrySet()) {
      java.nio.file.Files.createDirectories(folder.resolve(file.getKey()).getParent());
      java.nio.file.Files.writeString(folder.resolve(file.getKey()), file.getValue());
    }
  }

  private static boolean hasCompose() throws InterruptedException {
    try {
      return new ProcessBuilder("docker-compose", "version").start().waitFor() == 0;
    } catch (IOException missing) {
      return false;
    }
  }

  @ParameterizedTest
  @CsvSource({
    "variables.yml, '', ''",
    "include.yml, '', ''",
    "include.yml, '', app",
    "extends.yml, '', ''",
    "profiles.yml, '', ''",
    "profiles.yml, edge, ''",
    "profiles.yml, tools, ''",
    "profiles.yml, '', app",
    "profiles.yml, '', ui",
    "base.yml override.yml, '', ''"
  })
  void projectIsReadLikeTheOutputOfDockerComposeConfig(
      String files, String profiles, String services) throws Exception {
    ComposeOptions.Builder options = ComposeOptions.builder("shop").meaning(Meaning.COMPOSE);
    Stack expected =
        ComposeFile.read(
            "config.yml",
            config(files, profiles, services),
            options.profiles(List.of("*")).build());

    Stack read =
        ComposeFile.read(
            words(files).stream().map(folder::resolve).toList(),
            options
                .environment(VARIABLES)
                .profiles(words(profiles))
                .services(words(services))
                .build());

    assertThat(read.services()).isNotEmpty().hasSameSizeAs(expected.services());
    for (ServiceSpec service : read.services()) {
      ServiceSpec other = named(service.name(), expected);
      ContainerSpec container = service.task().container();
      ContainerSpec wanted = other.task().container();
      assertThat(container.mounts()).containsExactlyInAnyOrderElementsOf(wanted.mounts());
      assertThat(container.args()).isEqualTo(wanted.args());
      assertThat(container.withMounts(wanted.mounts())).isEqualTo(wanted);
      assertThat(service.task().dependsOn()).hasSameElementsAs(other.task().dependsOn());
      assertThat(service.task().restart()).isEqualTo(other.task().restart());
      assertThat(service.task().networks()).isEqualTo(other.task().networks());
      assertThat(service.endpoint().ports()).hasSameElementsAs(other.endpoint().ports());
    }
  }

  private static ServiceSpec named(String name, Stack stack) {
    return stack.services().stream()
        .filter(each -> each.name().equals(name))
        .findAny()
        .orElseThrow();
  }

  private static String config(String files, String profiles, String services) throws Exception {
    List<String> command = new ArrayList<>(List.of("docker-compose", "--project-name=shop"));
    words(files).forEach(file -> command.add("--file=" + folder.resolve(file)));
    words(profiles).forEach(profile -> command.add("--profile=" + profile));
    command.add("config");
    command.addAll(words(services));
    Path errors = folder.resolve("errors.txt");
    ProcessBuilder compose = new ProcessBuilder(command).redirectError(errors.toFile());
    compose.environment().keySet().retainAll(List.of("PATH", "HOME"));
    compose.environment().putAll(VARIABLES);
    Process process = compose.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    int exitCode = process.waitFor();
    assertThat(exitCode).as(java.nio.file.Files.readString(errors)).isZero();
    return output;
  }

  private static List<String> words(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(" "));
  }
}
