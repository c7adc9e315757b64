package io.swarm4j.compose;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Program;
import io.swarm4j.compose.ComposeOptions.Meaning;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.internal.ComposeProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests reading files with the semantics of Docker Compose instead of {@code docker stack deploy}.
 */
class ProjectTest {
  @TempDir Path folder;

  private final ComposeOptions.Builder options =
      ComposeOptions.builder("s").meaning(Meaning.COMPOSE);

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    return Files.writeString(folder.resolve(name), text);
  }

  private Map<String, ServiceSpec> read(String text) throws IOException {
    Stack stack = ComposeFile.read(write("compose.yml", text), options.build());
    assertThat(stack.warnings()).isEmpty();
    return stack.services().stream().collect(toMap(spec -> spec.name().substring(2), spec -> spec));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          compose.yml             | image: i                                                  | true
          docker-compose.ci.yaml  | image: i, deploy: {replicas: 2}                           | true
          compose.yml             | image: i, x-program: {main: A}                            | false
          compose.yml             | image: i, deploy: {placement: {}}                         | false
          compose.yml             | image: i, restart: always, deploy: {mode: global}         | false
          shop.yml                | image: i                                                  | false
          shop.yml                | image: i, restart: always                                 | true
          shop.yml                | image: i, build: .                                        | true
          shop.yml                | build: ., deploy: {placement: {}}                         | true
          shop.yml                | image: i, env_file: [{path: absent.env, required: false}] | true
          """)
  void aFileIsDetectedByItsKeysAndItsName(String name, String keys, boolean project)
      throws IOException {
    Path file = write(name, "services: {web: {" + keys + "}}");

    Stack stack = ComposeFile.read(file, options.meaning(Meaning.DETECTED).build());

    assertThat(ComposeProject.includes(stack.services().get(0))).isEqualTo(project);
  }

  @ParameterizedTest
  @CsvSource({
    "tty: false, NONE, 0",
    "restart: no, NONE, 0",
    "restart: always, ANY, 0",
    "restart: unless-stopped, ANY, 0",
    "restart: on-failure, ON_FAILURE, 0",
    "restart: on-failure:3, ON_FAILURE, 3"
  })
  void serviceRestartsOnlyIfTheFileConfiguresARestart(
      String key, RestartCondition condition, int attempts) throws IOException {
    RestartPolicy policy =
        read("services:\n web:\n  image: i\n  " + key).get("web").task().effectiveRestart();

    assertThat(policy.condition()).isEqualTo(condition);
    assertThat(policy.maxAttempts()).isEqualTo(attempts);
  }

  @Test
  void inAStackAnAwaitedServiceIsNotRestartedOnceItHasCompleted() {
    Stack stack =
        Yml.read(
            """
            services:
              schema: {image: i}
              web: {image: i, depends_on: {schema: {condition: service_completed_successfully}}}
            """);

    assertThat(stack.services())
        .extracting(service -> service.task().effectiveRestart().condition())
        .containsExactly(RestartCondition.ON_FAILURE, RestartCondition.ANY);
  }

  @Test
  void profilesComeFromTheOptionsOrTheVariable() throws IOException {
    String file =
        """
        services:
          web: {image: i, depends_on: {ui: {condition: service_started, required: false}}}
          ui: {image: i, profiles: [tools, debug]}
          load: {image: i, profiles: [bench]}
        """;
    assertThat(read(file)).containsOnlyKeys("web");
    assertThat(read(file).get("web").task().dependsOn()).isEmpty();

    options.environment(Map.of("COMPOSE_PROFILES", "bench, debug"));
    assertThat(read(file)).containsOnlyKeys("web", "ui", "load");

    options.profiles(List.of("tools"));
    assertThat(read(file)).containsOnlyKeys("web", "ui");
    assertThat(read(file).get("web").task().dependsOn())
        .extracting(Dependency::service)
        .containsExactly("s_ui");
  }

  @Test
  void allErrorsAreNamedWithTheirPlaces() {
    assertThatThrownBy(() ->
            read(
                """
                services:
                  web: {image: i, depends_on: [ui, gone], restart: often}
                  ui: {image: i, profiles: [tools]}
                  api: {image: i, extends: base, env_file: [{path: absent.env}]}
                """))
        .hasMessageContaining(
            "services.web.depends_on.ui: service 'ui' is not enabled; enable one of its profiles [tools]")
        .hasMessageContaining("service 'gone' is not defined")
        .hasMessageContaining("compose.yml:2:52: services.web.restart: 'often' is not known")
        .hasMessageContaining(
            "services.api.extends: service 'base' is not defined in the file that extends refers to")
        .hasMessageContaining("services.api.env_file[0].path: 'absent.env' does not exist");
  }

  @Test
  void keysOfOneEngineHaveTheirCounterparts() throws IOException {
    Map<String, ServiceSpec> services =
        read(
            """
            version: "2.4"
            name: shop
            services:
              web: {build: {context: .}, links: ["db:sql"], scale: 2, mem_limit: 64m, networks: [back]}
              db:
                image: postgres:16
                container_name: shop-db
                hostname: pg
                pull_policy: missing
                networks: [back]
                healthcheck: {test: pg_isready, interval: 10s}
            networks: {back: {driver: bridge}}
            """);

    ServiceSpec web = services.get("web");
    assertThat(web.task().container().image()).isEqualTo("s-web");
    assertThat(web.task().dependsOn()).extracting(Dependency::service).containsExactly("s_db");
    assertThat(web.task().resources().limits().memoryBytes()).isEqualTo(64L << 20);
    assertThat(services.get("db").task().networks().get(0).aliases())
        .containsExactlyInAnyOrder("db", "sql", "shop-db", "pg");
    HealthCheck check = services.get("db").task().container().health();
    assertThat(check.startPeriod()).isEqualTo(check.interval());
    assertThat(check.startInterval()).isEqualTo(Duration.ofMillis(500));
  }

  @Test
  void filesOfVariablesAreReadLikeDotEnvUnlessTheyAreRaw() throws IOException {
    write("a.env", "export A=\"one two\" # comment\n");
    write("b.env", "B=${A}!\n");
    write("c.env", "C=\"$A\"\n");

    ServiceSpec web =
        read("""
        services:
          web:
            image: i
            env_file: [a.env, {path: b.env}, {path: c.env, format: raw}, {path: d.env, required: false}]
        """)
            .get("web");

    assertThat(web.task().container().env())
        .isEqualTo(Map.of("A", "one two", "B", "one two!", "C", "\"$A\""));
  }

  @Test
  void pathsInIncludedAndExtendedFilesAreRelativeToTheirOwnFile() throws IOException {
    write(
        "infra/db.yml",
        "services: {db: {image: db, volumes: [./init:/init, 'data:/data']}}\nvolumes: {data: }");
    write("common/base.yml", "services: {base: {image: app, env_file: base.env, command: a}}");
    write("common/base.env", "A=1\nB=1\n");

    Map<String, ServiceSpec> services =
        read(
            """
            include: [infra/db.yml]
            services:
              web: {extends: {file: common/base.yml, service: base}, environment: {B: 2}, depends_on: [db]}
              worker: {extends: web, command: b}
            """);

    assertThat(services.get("db").task().container().mounts().get(0).source())
        .isEqualTo(folder.resolve("infra/init").toString());
    assertThat(services.get("worker").task().container().env())
        .isEqualTo(Map.of("A", "1", "B", "2"));
    assertThat(services.get("worker").task().container().args()).containsExactly("b");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "include: [compose.yml, compose.yml]",
        "services: {a: {extends: b}, b: {extends: a}}"
      })
  void aFileThatLeadsBackToItselfIsRefused(String text) {
    assertThatThrownBy(() -> read(text)).hasMessageContaining("extends or include form a cycle");
  }

  @Test
  void aSelfContainedTextIncludesNothing() throws IOException {
    write("other.yml", "services: {db: {image: db}}");
    options.selfContained(true);

    assertThatThrownBy(() -> read("include: [other.yml]"))
        .hasMessageContaining("without access to files");
  }

  @Test
  void includedFileHasItsOwnVariablesWhichTheProjectsOverride() throws IOException {
    write("base.yml", "services: {base: {image: 'db:${VERSION}', environment: [OWNER, ZONE]}}");
    for (String name : List.of("a", "b")) {
      write(
          name + "/compose.yml",
          "services: {" + name + ": {extends: {file: ../base.yml, service: base}}}");
      write(name + "/.env", "VERSION=" + name + "\nOWNER=" + name + "\nZONE=" + name);
    }
    write(".env", "OWNER=main");

    Map<String, ServiceSpec> services = read("include: [a/compose.yml, b/compose.yml]");

    assertThat(services.get("a").task().container().image()).isEqualTo("db:a");
    assertThat(services.get("b").task().container().image()).isEqualTo("db:b");
    assertThat(services.get("b").task().container().env())
        .isEqualTo(Map.of("OWNER", "main", "ZONE", "b"));
  }

  @Test
  void pathsOfProgramsStartAtTheIncludedFileUnlessOnlyTheFirstFileHasThem() throws IOException {
    write(
        "orders/compose.yml",
        """
        services:
          jar: {image: jar, x-program: {jar: target/o.jar}}
          command: {image: command, x-program: {command: bin/run --fast}}
          nested: {image: nested, x-program: {jar: orders/f.jar}}
        """);
    write("orders/f.jar", "");
    Path file = write("compose.yml", "include: [orders/compose.yml]");

    assertThat(ComposeFile.programs(List.of(file), options.build()))
        .containsEntry("jar", Program.jar(folder.resolve("orders/target/o.jar")))
        .containsEntry("command", Program.command(folder + "/orders/bin/run", "--fast"))
        .containsEntry("nested", Program.jar(folder.resolve("orders/orders/f.jar")));
  }

  @ParameterizedTest
  @CsvSource({"name: shop, shop-db", "version: '3', s-db"})
  void theNameOfTheProjectIsAVariable(String head, String image) throws IOException {
    ServiceSpec db =
        read(head + "\nservices: {db: {image: '${COMPOSE_PROJECT_NAME}-db'}}").get("db");

    assertThat(db.task().container().image()).isEqualTo(image);
  }

  @Test
  void onlyTheSecretsOfEnabledServicesMustExist() throws IOException {
    String file =
        """
        services:
          app: {image: i}
          backup: {image: i, profiles: [prod], secrets: [key], configs: [{source: token}]}
        secrets: {key: {file: prod.key}}
        configs: {token: {environment: TOKEN}}
        """;
    assertThat(read(file)).containsOnlyKeys("app");

    options.profiles(List.of("prod"));
    assertThatThrownBy(() -> read(file)).hasMessageContainingAll("prod.key", "TOKEN");
  }

  @Test
  void spellingsThatOnlyComposeAcceptsAreRead() throws IOException {
    Map<String, ServiceSpec> services =
        read(
            """
            services:
              app: {image: i, command: null, entrypoint: ~, depends_on: [db.local]}
              db.local:
                image: i
                ports: ["127.0.0.1:5432:5432", "[::1]:5432:5432", "80:80", "[::]:80:80"]
                healthcheck: {test: ready, disable: true}
            """);

    ServiceSpec db = services.get("db-local");
    assertThat(db.task().networks().get(0).aliases()).contains("db.local");
    assertThat(db.task().container().health()).isEqualTo(HealthCheck.DISABLED);
    assertThat(db.endpoint().ports())
        .extracting(PortSpec::bind)
        .containsExactly(List.of("127.0.0.1", "::1"), List.of("::"));
    assertThat(services.get("app").task().dependsOn())
        .extracting(Dependency::service)
        .containsExactly("s_db-local");
  }

  @Test
  void anOverrideFileThatIsNotPassedIsNamed() throws IOException {
    Path file = write("compose.yml", "services: {db: {image: i}}");
    Path override = write("compose.override.yml", "services: {db: {image: j}}");

    assertThat(ComposeFile.read(file, options.build()).warnings().toString())
        .contains("compose.override.yml is not read");
    assertThat(ComposeFile.read(List.of(file, override), options.build()).warnings()).isEmpty();
  }

  @Test
  void aSidecarSharesTheNetworkOfItsServiceAndGetsItsVolumes() throws IOException {
    Path file =
        write(
            "compose.yml",
            """
            services:
              seed:
                image: i
                network_mode: service:db
                volumes_from: ["db:ro"]
                command: load -h localhost
                environment: ["URL=http://127.0.0.1:80"]
              db: {image: i, networks: [back], volumes: ["data:/data"]}
              other: {image: i}
            networks: {back: {}}
            volumes: {data: {}}
            """);

    Stack stack = ComposeFile.read(file, options.services(List.of("seed")).build());

    TaskSpec seed = stack.services().get(0).task();
    assertThat(stack.services()).hasSize(2);
    assertThat(seed.container().effectiveEngine().networkMode()).isEqualTo("service:s_db");
    assertThat(seed.networks())
        .extracting(NetworkAttachmentSpec::network)
        .containsExactly("s_back");
    assertThat(seed.dependsOn()).extracting(Dependency::service).containsExactly("s_db");
    assertThat(seed.container().mounts())
        .singleElement()
        .matches(mount -> mount.readOnly() && "s_data".equals(mount.source()));
  }
}
