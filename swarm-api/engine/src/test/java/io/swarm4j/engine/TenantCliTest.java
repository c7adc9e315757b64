package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ScopeRole;
import io.swarm4j.testing.DockerCli;
import io.swarm4j.testing.DockerCli.Said;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests two tenants that use the stock docker CLI, one with a client certificate and one with a
 * token.
 */
@Timeout(300)
@Tag("integration")
class TenantCliTest {
  private static final String STACK =
      """
      version: "3.8"
      services:
        web:
          image: app
          environment: {OWNER: %s}
          secrets: [password]
          configs: [settings]
          volumes: ["data:/data"]
          deploy:
            replicas: 2
            update_config: {monitor: 10ms}
      secrets: {password: {external: true}}
      configs: {settings: {external: true}}
      volumes: {data: {}}
      """;

  private final TenantFixture fixture = new TenantFixture(api -> api.tls(TenantFixture.ANY_PORT));
  @TempDir Path folder;

  static List<Path> clis() {
    return DockerCliTest.clis();
  }

  @AfterEach
  void stop() {
    fixture.close();
  }

  private record Tenant(DockerCli cli, List<String> options) {
    Said feed(String input, String command) {
      return cli.runWithInput(
          input,
          Stream.concat(options.stream(), Stream.of(command.split(" "))).toArray(String[]::new));
    }

    Said run(String command) {
      return feed("", command);
    }
  }

  private Tenant withCertificate(Path program) throws IOException {
    // The CLI looks for certificates in its configuration directory.
    Path files = Files.createDirectory(folder.resolve("ann"));
    ClientCertificates.of(fixture.swarm)
        .issue(new Caller("ann", "acme", ScopeRole.ADMINISTER), Duration.ofDays(1))
        .writeTo(files);
    return new Tenant(
        new DockerCli(program, fixture.api.hosts().get(1), files), List.of("--tlsverify"));
  }

  private Tenant withToken(Path program) throws IOException {
    Path files = Files.createDirectory(folder.resolve("bob"));
    String token = fixture.token("bob", "bolt", ScopeRole.ADMINISTER);
    Files.writeString(
        files.resolve("config.json"),
        "{\"HttpHeaders\":{\"Authorization\":\"Bearer " + token + "\"}}");
    return new Tenant(new DockerCli(program, fixture.api.hosts().get(0), files), List.of());
  }

  private void deploy(Tenant tenant, String scope) {
    tenant.feed(scope, "secret create password -").ok();
    tenant.feed(scope, "config create settings -").ok();
    tenant.feed(STACK.replace("%s", scope), "stack deploy -c - shop").ok();
    fixture.swarm.scopes().open(scope).services().awaitConverged("shop_web", TenantFixture.LIMIT);
  }

  @ParameterizedTest
  @MethodSource("clis")
  void tenantsHaveSeparateStacksOfTheSameName(Path program) throws IOException {
    DockerCli.requireInstalled();
    Tenant ann = withCertificate(program);
    Tenant bob = withToken(program);
    deploy(ann, "acme");
    deploy(bob, "bolt");

    assertThat(ann.run("stack ls --format {{.Name}}:{{.Services}}").lines())
        .containsExactly("shop:1");
    assertThat(ann.run("stack ps shop --format {{.Name}}").lines())
        .containsOnly("shop_web.1", "shop_web.2");
    assertThat(ann.run("service ls --format {{.Name}}:{{.Replicas}}").lines())
        .containsExactly("shop_web:2/2");
    assertThat(ann.run("network ls --format {{.Name}}").lines()).containsOnlyOnce("shop_default");
    assertThat(ann.run("volume ls -q").ok()).contains("shop_data");
    assertThat(ann.run("inspect password --format {{.Spec.Name}}").ok()).isEqualTo("password");
    assertThat(ann.run("config inspect settings --pretty").ok()).contains("acme");
    assertThat(ann.run("service logs shop_web").ok())
        .contains("this is acme")
        .doesNotContain("bolt");
    assertThat(ann.run("info --format {{.Name}}").ok()).isEqualTo("acme");
    assertThat(ann.run("events --since 1h --until=-1s").ok()).containsOnlyOnce("service create");

    List<String> ofAnn = ann.run("ps -q").lines();
    List<String> ofBob = bob.run("ps -q").lines();
    assertThat(ofAnn).hasSize(2).doesNotContainAnyElementsOf(ofBob);
    assertThat(ann.run("logs " + ofAnn.get(0)).ok()).isEqualTo("this is acme");
    assertThat(ann.feed("hello", "exec -i " + ofAnn.get(1) + " cat").ok()).isEqualTo("hello");
    assertThat(bob.feed("hello", "exec -i " + ofBob.get(0) + " cat").ok()).isEqualTo("hello");
    assertThat(ann.run("exec " + ofBob.get(0) + " cat").err()).contains("No such container");
    assertThat(ann.run("swarm join-token manager").err()).contains("not supported for tenants");
    assertThat(ann.run("volume create more").err())
        .contains("tenants cannot use the Docker Engines");

    assertThat(ann.run("service scale shop_web=3").ok()).contains("3 out of 3", "converged");
    assertThat(ann.run("service create --name all --mode global --update-monitor 10ms app").ok())
        .contains("2 out of 2", "converged");
    ann.run("stack rm shop").ok();
    assertThat(ann.run("stack ls --format {{.Name}}").ok()).isEmpty();
    assertThat(bob.run("service ls --format {{.Name}}:{{.Replicas}}").lines())
        .containsExactly("shop_web:2/2");
  }
}
