package io.swarm4j.junit;

import static io.swarm4j.junit.SwarmTest.Kind.IN_JVM;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.swarm4j.Faults;
import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/**
 * Tests that choose their services, and whose application runs in the test's JVM. The static
 * classes in here are run by the tests only.
 */
@Tag("slow")
@Timeout(180)
class ApplicationInTestTest {
  private static final String STACK = "store/compose.yml";
  private static final List<Connection> CONNECTIONS = new CopyOnWriteArrayList<>();
  private static final List<Swarm> SWARMS = new CopyOnWriteArrayList<>();
  private static volatile JvmTask caller;
  private static volatile InetSocketAddress server;

  @TempDir Path reports;

  static class Images implements SwarmSetup {
    @Override
    public void inJvm(Swarm.Builder swarm) {
      swarm.image(
          "greeter",
          task -> {
            byte[] greeting = task.env("GREETING").orElse("hello").getBytes(UTF_8);
            task.serve(7000, client -> client.getOutputStream().write(greeting));
            task.awaitStop();
          },
          image -> image.expose(7000));
      swarm.image(
          "caller",
          task -> {
            caller = task;
            task.listening(1);
            task.awaitStop();
          },
          image -> image.expose(1));
    }
  }

  /** A bean that needs its database while the context starts. */
  record Connection(int port, String greeting) {
    static Connection open(int port) throws IOException {
      try (Socket socket = new Socket("localhost", port)) {
        return new Connection(port, new String(socket.getInputStream().readAllBytes(), UTF_8));
      }
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class Application {
    @Bean
    Connection connection(Environment environment) throws IOException {
      Connection opened = Connection.open(environment.getRequiredProperty("db.port", int.class));
      CONNECTIONS.add(opened);
      return opened;
    }
  }

  @SpringJUnitConfig(Application.class)
  abstract static class SpringTest {
    @Autowired Connection connection;

    @Test
    void reachesTheDatabaseOfItsOwnSwarm(Swarm swarm) throws IOException {
      SWARMS.add(swarm);
      assertThat(swarm.services().list()).hasSize(1);
      assertThat(connection.port())
          .isEqualTo(swarm.services().uri("db", 7000).getPort())
          .isNotEqualTo(5432);
      assertThat(Connection.open(connection.port())).isEqualTo(connection);
    }
  }

  @Retention(RetentionPolicy.RUNTIME)
  @SwarmTest(
      kind = IN_JVM,
      setup = Images.class,
      stack = STACK,
      overrides = "store/compose.test.yml",
      services = "db",
      variables = "DB_IMAGE=greeter",
      freePorts = true,
      properties = "db.port=${db:7000}",
      shared = true)
  @interface SharedStore {}

  @SharedStore
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static final class First extends SpringTest {}

  @SharedStore
  static final class Second extends SpringTest {}

  @SwarmTest(
      kind = IN_JVM,
      setup = Images.class,
      stack = STACK,
      services = "db",
      variables = "DB_IMAGE=greeter",
      freePorts = true,
      properties = "db.port=${db:7000}")
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static final class Apart extends SpringTest {}

  @Test
  void classesShareASwarmAndItsSpringContextOnlyIfTheyOptIn() {
    assertThat(run(First.class, Apart.class, Second.class)).isEmpty();

    assertThat(CONNECTIONS)
        .extracting(Connection::greeting)
        .containsExactlyInAnyOrder("overridden", "hello");
    assertThat(SWARMS).hasSize(3);
    assertThat(Set.copyOf(SWARMS))
        .hasSize(2)
        .allSatisfy(swarm ->
            assertThatThrownBy(() -> swarm.networks().create(NetworkSpec.overlay("n")))
                .isInstanceOf(UnavailableException.class));
    assertThat(System.getProperty("db.port")).isNull();
  }

  static final class Mapped extends Images {
    @Override
    public Map<String, InetSocketAddress> externalServers() {
      return Map.of("documents:27017", server);
    }
  }

  static final class External {
    @SwarmTest(
        kind = IN_JVM,
        setup = Mapped.class,
        stack = STACK,
        excludedServices = {"console", "db"},
        properties = "documents.port=${documents:27017}")
    @SuppressWarnings("ReferenceEquality")
    void isReachedByNameAndThroughFaults(Faults faults) throws IOException {
      try (Socket task = caller.connect("documents", 27017);
          Socket test = new Socket("localhost", Integer.getInteger("documents.port"))) {
        for (Map.Entry<String, Socket> side :
            Map.of("app", task, Faults.APPLICATION, test).entrySet()) {
          Socket socket = side.getValue();
          assertThat(echoed(socket)).isEqualTo(7);
          try (var cut = faults.between(side.getKey(), "documents").partition()) {
            assertThat(echoed(socket == task ? test : task)).isEqualTo(7);
            socket.setSoTimeout(200);
            assertThatThrownBy(() -> echoed(socket)).isInstanceOf(SocketTimeoutException.class);
          }
          socket.setSoTimeout(0);
          assertThat(socket.getInputStream().read()).isEqualTo(7);
        }
      }
    }

    private static int echoed(Socket socket) throws IOException {
      socket.getOutputStream().write(7);
      return socket.getInputStream().read();
    }
  }

  @Test
  void aServerOutsideTheSwarmTakesThePlaceOfAService() {
    try (Swarm outside =
        Swarm.builder()
            .image(
                "echo",
                task -> {
                  task.serve(
                      7000, client -> client.getInputStream().transferTo(client.getOutputStream()));
                  task.awaitStop();
                })
            .start()) {
      outside.services().create(ServiceSpec.of("echo", "echo").withPort(0, 7000));
      outside.services().awaitConverged("echo", Duration.ofMinutes(1));
      URI uri = outside.services().uri("echo", 7000);
      server = InetSocketAddress.createUnresolved(uri.getHost(), uri.getPort());

      assertThat(run(External.class)).isEmpty();
    }
    assertThat(run(External.class)).singleElement().asString().contains("accepts no connection");
  }

  static final class Mistaken {
    @SwarmTest(kind = IN_JVM, stack = STACK, variables = "DB_IMAGE")
    void variable() {}

    @SwarmTest(kind = IN_JVM, stack = STACK, services = "db", properties = "p=${app:80}")
    void property() {}

    @SwarmTest(kind = IN_JVM, services = "db")
    void noFile() {}

    @SwarmTest(kind = IN_JVM, shared = true)
    void method() {}

    @SwarmTest(kind = IN_JVM, stack = STACK, strict = true)
    void droppedKey() {}

    @SwarmTest(kind = IN_JVM, stack = STACK, services = "db")
    void takenPortAndNoProgram() {}
  }

  @Test
  void mistakesNameTheirRemedy() throws IOException {
    StringWriter all = new StringWriter();
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      SystemProperties port =
          SystemProperties.set(Map.of("DB_PORT", "" + taken.getLocalPort()), "", "this test");
      run(Mistaken.class).forEach(failure -> failure.printStackTrace(new PrintWriter(all)));
      port.restore();
    }

    assertThat(all.toString())
        .contains("\"DB_IMAGE\"; write NAME=value", "does not start; name one of [db]")
        .contains("but no file; name it with stack", "put it on the class", "shm_size")
        .contains("freePorts = true", "excludedServices", "SwarmSetup.externalServers()");
  }

  private List<Throwable> run(Class<?>... tests) {
    List<Throwable> failures = new ArrayList<>();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(Stream.of(tests).map(test -> selectClass(test)).toList())
                .configurationParameter("swarm4j.reports", reports.toString())
                .build(),
            new TestExecutionListener() {
              @Override
              public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                result.getThrowable().ifPresent(failures::add);
              }
            });
    return failures;
  }
}
