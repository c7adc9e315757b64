package io.swarm4j.examples;

import io.micrometer.core.instrument.MeterRegistry;
import io.swarm4j.Autoscaler;
import io.swarm4j.Controller;
import io.swarm4j.Program;
import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.docker.DockerRuntime;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.EngineRegistry;
import io.swarm4j.docker.KernelDocker;
import io.swarm4j.docker.RegistryCredentials;
import io.swarm4j.engine.Caller;
import io.swarm4j.engine.ClientCertificates;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.engine.TlsOptions;
import io.swarm4j.micrometer.SwarmMetrics;
import io.swarm4j.model.Ip;
import io.swarm4j.model.ScopeRole;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.SwarmNodeBuilder;
import io.swarm4j.raft.RecoveryPlan;
import io.swarm4j.time.Time;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Holds the code examples of the manual's pages about servers, containers and tools. The code is
 * compiled but never run, because it needs engines, addresses and files that a test does not have.
 */
@SuppressWarnings("unused")
final class ServerSnippets {
  private ServerSnippets() {}

  static void node() {
    try (SwarmNode node = SwarmNode.builder(Path.of("m1")).listen("10.0.0.7:2377").start()) {
      if (!node.isMember()) {
        node.init();
      }
      node.swarm().services().create(ServiceSpec.of("web", "hello").withReplicas(3));
    }
  }

  static void threeManagers() {
    Swarm swarm = Swarm.builder().managers(3).workers(2).dataDirectory(Path.of("state")).start();
  }

  static void recovery() {
    SwarmNodeBuilder builder = SwarmNode.builder(Path.of("m1"));
    RecoveryPlan plan = builder.planRecovery();
    System.out.println(plan.describe());
    SwarmNode node = builder.forceNewCluster(plan);
  }

  static void containers() {
    Swarm swarm =
        Swarm.builder()
            .runtime(
                "w1",
                (node, time, loop) ->
                    DockerRuntime.builder(time, "shop/" + node.name())
                        .engine(EngineAddress.of("unix:///var/run/docker.sock"))
                        .build())
            .start();
  }

  static void digests(Time time) {
    EngineRegistry registry =
        EngineRegistry.open(time, EngineAddress.LOCAL, RegistryCredentials.STORED);
    Swarm swarm = Swarm.builder().imageResolver(registry).start();
  }

  static void kernel() {
    Swarm swarm =
        Swarm.builder()
            .runtime("m1", KernelDocker.on(EngineAddress.LOCAL, Ip.parse("192.168.0.1")))
            .start();
  }

  static void compose() {
    Stack stack =
        ComposeFile.read(
            Path.of("company.yml"),
            ComposeOptions.builder("company").environment(System.getenv()).build());

    stack.services(); // List<ServiceSpec>, named company_web, company_db ...
    stack.networks(); // List<NetworkSpec>, company_default first
    stack.secrets(); // List<SecretSpec>; configs likewise
    stack.externals(); // what must exist already: external networks, secrets and configs
    stack.warnings(); // what was dropped or looks wrong, such as variables that are not set
  }

  private static final class Gateway {}

  static void programs() {
    Swarm.builder()
        .image("shop/orders:1", Program.jar(Path.of("orders.jar")))
        .image("shop/gateway:1", Program.main(Gateway.class))
        .image(
            "redis:7",
            Program.command("redis-server", "--bind", "${address}", "--port", "${port}"));
  }

  static void metrics(Swarm swarm, MeterRegistry registry) {
    SwarmMetrics metrics = new SwarmMetrics(swarm);
    metrics.bindTo(registry);
  }

  static void page(Swarm swarm) {
    EngineApi api =
        EngineApi.of(swarm, "m1").openTcp(new InetSocketAddress("127.0.0.1", 2375)).start();
  }

  static void pageWithTls(Swarm swarm) {
    TlsOptions tls = new TlsOptions(Path.of("server.pem"), Path.of("server.p8"), Path.of("ca.pem"));
    EngineApi api =
        EngineApi.of(swarm, "m1").tls(new InetSocketAddress("0.0.0.0", 2376), tls).start();
  }

  static void issuedCertificates(SwarmNode node) {
    EngineApi api = EngineApi.of(node).tls(new InetSocketAddress(2376)).start();
    ClientCertificates.of(node.swarm())
        .issue(new Caller("ann", "acme", ScopeRole.DEPLOY), Duration.ofDays(90))
        .writeTo(Path.of("ann"));
  }

  static void tokens(SwarmNode node, Path certificate, Path key, Map<String, Caller> sessions) {
    EngineApi api =
        EngineApi.of(node)
            .tls(new InetSocketAddress(2376), new TlsOptions(certificate, key, null))
            .tokens(token -> Optional.ofNullable(sessions.get(token)))
            .start();
  }

  static Controller.Registration scaling(Swarm swarm) {
    Controller.Registration scaler = Autoscaler.start(swarm);
    Autoscaler.policies(swarm).put("web", Autoscaler.Policy.cpu(0.5, 2, 10));
    return scaler;
  }
}
