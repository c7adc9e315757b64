package io.swarm4j.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.engine.ClientCertificates;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.server.internal.CommandLineRunner;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests the commands that manage scopes and their certificates through a node's socket. */
@Timeout(120)
@Tag("slow")
class ScopeCommandsTest {
  private final Swarm swarm = Swarm.builder().network(false).start();
  @TempDir Path folder;
  private EngineApi api;

  @BeforeEach
  void start() {
    api = EngineApi.of(swarm, "m1").unixSocket(folder.resolve("s")).start();
  }

  @AfterEach
  void stop() {
    api.close();
    swarm.close();
  }

  /** Runs a command, and returns its exit code followed by its output. */
  private String run(String command) {
    StringWriter said = new StringWriter();
    CommandLine line = Main.line();
    line.setOut(new PrintWriter(said, true)).setErr(new PrintWriter(said, true));
    int exit =
        CommandLineRunner.execute(line, (command + " --engine " + folder.resolve("s")).split(" "));
    return exit + " " + said.toString().strip();
  }

  @Test
  void aScopeIsCreatedChangedListedAndRemoved() {
    assertThat(run("scope create acme --quota cpu=0.5,memory=1.5g --quota tasks=20"))
        .isEqualTo("0 scope acme was created with the quota cpu=0.5,memory=1536m,tasks=20");
    assertThat(run("scope update acme --quota tasks=unlimited,cpu=2")).startsWith("0 ");

    assertThat(swarm.scopes().get("acme").quota())
        .isEqualTo(ScopeQuota.NONE.withCpus(2).withMemory(1536L << 20));
    assertThat(run("scope ls")).containsPattern("\nacme +\\w{25} +active +0 +cpu=2,memory=1536m$");
    assertThat(run("scope rm acme")).startsWith("0 scope acme is being removed");
    assertThat(swarm.scopes().list()).allMatch(scope -> scope.isRemoved());
  }

  @Test
  void aPolicyIsSetForTheSwarmOrAScope() {
    run("scope create acme --quota stored-bytes=8m");
    assertThat(run("scope policy --set ports=80,8000-8999 --set nodes=node.role==worker"))
        .startsWith("0 ports=80,8000-8999");
    assertThat(run("scope policy acme --set ports=443"))
        .contains("ports=443", "nodes=node.role==worker", "local-data=requires");
    for (String wrong :
        List.of(
            "port=1",
            "ports=9-1",
            "images=a*b",
            "nodes=role==a",
            "constraints=zone",
            "local-data=yes",
            "check-images=on")) {
      assertThat(run("scope policy acme --set ports=1 --set " + wrong)).startsWith("1 ");
    }
    assertThat(swarm.scopes().get("acme").policy().ports()).containsExactly("443");
    assertThat(run("scope policy acme --set ports=")).startsWith("0 ports=80,8000-8999");
    assertThat(run("scope policy acme")).contains("await-removed-nodes=true", "check-images=true");
    assertThat(run("scope policy acme --set check-images=false")).contains("check-images=false");
    assertThat(run("scope rm acme --volumes")).startsWith("0 ");
  }

  @Test
  void aWrongNameOrLimitCreatesNothing() {
    assertThat(run("scope create Acme")).startsWith("1 ").contains("Acme", "lower-case");
    assertThat(run("scope create acme --quota task=1")).contains("did you mean tasks?");
    assertThat(run("scope create acme --quota tasks=1.000")).contains("give 1000", "ambiguous");
    assertThat(run("scope create acme --quota memory=2.048m")).contains("give 2048m", "ambiguous");
    assertThat(run("scope create acme --quota gpu=1")).contains("'gpu=1'", "cpu, memory, tasks");
    for (String limit :
        "tasks=1.5 tasks=1k tasks=-1 tasks cpu=2g memory=lots memory=9999999999t".split(" ")) {
      assertThat(run("scope create acme --quota " + limit))
          .contains("'" + limit + "': give an amount such as");
    }
    assertThat(swarm.scopes().list()).isEmpty();
  }

  @Test
  void aCertificateIsIssuedListedAndRevoked() {
    swarm.scopes().create("acme", ScopeQuota.NONE);
    Path out = folder.resolve("ann");

    assertThat(run("certificate issue ann --scope acme --role deploy --out " + out))
        .isEqualTo("0 export DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH=" + out);

    assertThat(out.toFile().list()).containsOnly("ca.pem", "cert.pem", "key.pem");
    assertThat(run("certificate ls --scope acme"))
        .containsPattern("\n\\w{12} +deploy +\\S+Z +ann$");
    assertThat(run("certificate revoke ann --scope acme")).startsWith("0 ").endsWith("ann");
    assertThat(ClientCertificates.of(swarm).list("acme")).isEmpty();
  }

  @Test
  void aMistakeLeavesNoCertificate() {
    swarm.scopes().create("acme", ScopeQuota.NONE);
    String issue = "certificate issue ann --out " + folder.resolve("ann");

    assertThat(run(issue + " --role administer"))
        .startsWith("2 ")
        .contains("--scope", "--default-scope");
    assertThat(run(issue + " --role administer --scope=")).startsWith("1 --scope is empty");
    assertThat(run(issue + " --role root --scope acme")).contains("read, deploy or administer");
    assertThat(run(issue + " --role read --scope acme --days 0")).contains("1 to 3650");
    assertThat(run(issue + " --role read --scope bolt")).contains("scope bolt not found");
    assertThat(
            run(
                "certificate issue ann --role read --scope acme --out "
                    + folder.resolve("s/below")))
        .startsWith("1 cannot write to ");

    assertThat(ClientCertificates.of(swarm).list("acme")).isEmpty();
    assertThat(ClientCertificates.of(swarm).list("")).isEmpty();
  }
}
