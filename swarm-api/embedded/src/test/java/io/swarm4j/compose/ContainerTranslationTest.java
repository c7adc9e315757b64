package io.swarm4j.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.swarm4j.internal.EngineLabels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContainerTranslationTest {
  @TempDir Path folder;

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    return Files.writeString(folder.resolve(name), text);
  }

  private Stack read(Path... files) {
    return ComposeFile.read(
        List.of(files),
        ComposeOptions.builder("shop").containers(true).environment(Map.of("SET", "a$b")).build());
  }

  private static Map<String, String> settings(Stack stack, int service) {
    return EngineLabels.in(stack.services().get(service).labels()).values();
  }

  @Test
  void aBuildIsMergedWithItsOverrideAndResolvedAgainstItsOwnFile() throws IOException {
    write("part/compose.yml", "services: {db: {image: db, build: {args: [SET, UNSET]}}}");
    Stack stack =
        read(
            write("compose.yml", "include: [part/compose.yml]\nservices: {app: {build: app}}"),
            write("more.yml", "services: {app: {build: {target: dev}, deploy: {labels: [a=b]}}}"));

    assertThat(settings(stack, 0))
        .containsOnly(
            entry("build.context", folder.resolve("part").toString()),
            entry("build.args.SET", "a$b"));
    assertThat(settings(stack, 1))
        .containsOnly(
            entry("build.context", folder.resolve("app").toString()),
            entry("build.target", "dev"),
            entry("pull_policy", "build"));
    assertThat(stack.services().get(1).labels()).containsEntry("a", "b");
    assertThat(stack.warnings()).isEmpty();
  }

  @Test
  void aSidecarKeepsItsLocalhostUnlessItsOwnerIsAProgram() throws IOException {
    String file =
        """
        services:
          init: {image: init, command: ping localhost, network_mode: "service:my.db"}
          my.db: {image: db}
          proxy: {image: proxy, command: ping localhost, network_mode: "service:app"}
          app: {image: app, x-program: {main: App}}
        """;
    Stack stack = read(write("compose.yml", file));

    assertThat(settings(stack, 0)).containsOnly(entry("network_mode", "service:shop_my-db"));
    assertThat(stack.services().get(0).task().container().args()).contains("localhost");
    assertThat(stack.services().get(0).task().dependsOn()).hasSize(1);
    assertThat(stack.services().get(1).task().container().args()).containsExactly("ping", "app");
  }

  @Test
  void anExternalNetworkNamesANetworkOfTheEngine() throws IOException {
    String file =
        """
        services: {app: {image: app, networks: [outer]}}
        networks: {outer: {external: true, name: proxies}}
        """;
    Stack stack = read(write("compose.yml", file));

    assertThat(stack.externals()).isEmpty();
    assertThat(EngineLabels.in(stack.networks().get(0).labels()).get("external"))
        .isEqualTo("proxies");
  }

  @Test
  void theEngineAssignsAddressesFromARangeWithoutFixedOnes() throws IOException {
    String file =
        """
        services: {db: {image: db, networks: {back: {ipv4_address: 10.5.0.200}}}}
        networks: {back: {ipam: {config: [{subnet: 10.5.0.0/24}]}}}
        """;

    assertThat(
            EngineLabels.in(read(write("compose.yml", file)).networks().get(0).labels()).values())
        .contains(entry("ip_range", "10.5.0.128/26"), entry("gateway", "10.5.0.1"));
  }

  @Test
  void aMissingSeccompProfileIsAnErrorWithItsPlace() throws IOException {
    Path file =
        write("compose.yml", "services: {db: {image: db, security_opt: [seccomp=absent.json]}}");

    assertThatThrownBy(() -> read(file))
        .hasMessageContainingAll("services.db.security_opt[0]", "absent.json", "does not exist");
  }

  @Test
  void anInvalidValueIsReportedWithItsPlace() {
    assertThatThrownBy(
            () -> read(write("compose.yml", "services: {db: {image: db, shm_size: big}}")))
        .hasMessageContaining("compose.yml:1:38: services.db.shm_size: 'big'");
  }

  @Test
  void aMisspeltPullPolicyIsAWarningEvenInStrictMode() throws IOException {
    Path file = write("compose.yml", "services: {db: {image: db, pull_policy: allways}}");
    ComposeOptions strict = ComposeOptions.builder("shop").containers(true).strict(true).build();

    assertThat(read(file).warnings()).hasSize(1);
    assertThat(ComposeFile.read(file, strict).warnings())
        .singleElement()
        .asString()
        .contains("services.db.pull_policy", "write always");
  }

  @Test
  void theLabelsNameTheSecretsOfABuildWithoutTheirContent() throws IOException {
    String file =
        """
        services: {app: {build: {secrets: [token, {source: named, target: npm}, unset, unknown]}}}
        secrets: {token: {environment: SET}, named: {environment: SET, name: n}, unset: {environment: UNSET}}
        """;
    Stack stack = read(write("compose.yml", file));

    assertThat(settings(stack, 0))
        .contains(entry("build.secrets.token", "shop_token"), entry("build.secrets.npm", "n"))
        .doesNotContainValue("a$b");
    assertThat(stack.warnings())
        .hasSize(2)
        .allMatch(warning -> warning.toString().contains("has no content"));
  }

  @Test
  void twoDockerfilesCauseAWarning() throws IOException {
    Path file =
        write(
            "compose.yml",
            "services: {app: {build: {dockerfile: A, dockerfile_inline: FROM scratch}}}");

    assertThat(read(file).warnings())
        .singleElement()
        .asString()
        .contains("build.dockerfile", "remove one of the two keys");
  }
}
