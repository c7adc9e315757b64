package io.swarm4j.server.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.swarm4j.testing.Surroundings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Opens the live page of an installed node in Chromium, over TLS and with a client certificate. */
@Timeout(180)
@Tag("integration")
@Tag("engines")
class MonitorPageTest {
  /** Lets Chromium present its only client certificate without asking the user. */
  private static final String PREFERENCES =
      """
      {"profile": {"content_settings": {"exceptions": {"auto_select_certificate":
        {"https://127.0.0.1:*,*": {"setting": {"filters": [{}]}}}}}}}
      """;

  /** Issues the certificates, and gives the browser its key and the authority. */
  private static final String CERTIFICATES =
      """
      set -e
      new="openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"
      signed="-CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE"
      $new -subj /CN=ca -keyout ca.key -out ca.pem
      $new $signed -subj /CN=m1 -keyout m1.key -out m1.pem -addext subjectAltName=IP:127.0.0.1
      $new $signed -subj /CN=ann -keyout ann.key -out ann.pem -addext extendedKeyUsage=clientAuth
      openssl pkcs12 -export -in ann.pem -inkey ann.key -out ann.p12 -passout pass:
      mkdir -p .pki/nssdb
      certutil -d sql:.pki/nssdb -N --empty-password
      certutil -d sql:.pki/nssdb -A -n ca -t C,, -i ca.pem
      pk12util -d sql:.pki/nssdb -i ann.p12 -W ''
      """;

  /** The task writes a word that its spec does not contain, to its output and its health check. */
  private static final String SERVICE =
      """
      {"Name": "web", "TaskTemplate": {"ContainerSpec": {"Image": "process",
        "Command": ["/bin/sh", "-c", "echo confi''dential; exec sleep 600"],
        "Healthcheck": {"Test": ["CMD", "/bin/sh", "-c", "echo confi''dential; exit 1"],
          "Interval": 200000000, "StartInterval": 200000000, "StartPeriod": 600000000000}}}}
      """;

  @TempDir Path home;
  private Process node;

  @AfterEach
  void stop() throws InterruptedException {
    if (node != null) {
      List<ProcessHandle> tasks = node.descendants().toList();
      node.destroyForcibly().waitFor();
      tasks.forEach(ProcessHandle::destroyForcibly);
    }
  }

  private ProcessBuilder command(List<String> words) {
    ProcessBuilder builder = new ProcessBuilder(words).directory(home.toFile());
    builder
        .environment()
        .putAll(
            Map.of(
                "HOME",
                home.toString(),
                "JAVA_HOME",
                System.getProperty("java.home"),
                "SWARM_JAVA_OPTS",
                "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1",
                "SWARM_LOG",
                "WARN"));
    return builder;
  }

  private String run(String... words) throws IOException, InterruptedException {
    Path errors = home.resolve("errors");
    Process process = command(List.of(words)).redirectError(errors.toFile()).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(Files.readString(errors)).isZero();
    return output;
  }

  private String engine(String path, String... more) throws IOException, InterruptedException {
    List<String> words =
        new ArrayList<>(
            List.of(
                "curl",
                "-sS",
                "--noproxy",
                "*",
                "--unix-socket",
                "engine.sock",
                "http://localhost" + path));
    words.addAll(List.of(more));
    return run(words.toArray(String[]::new));
  }

  /** Loads a page until its document has all the texts, and returns that document. */
  private String load(String address, String... texts) throws IOException, InterruptedException {
    String document = "";
    for (int i = 0; i < 5 && !Stream.of(texts).allMatch(document::contains); i++) {
      document =
          run(
              "chromium",
              "--headless",
              "--no-sandbox",
              "--disable-gpu",
              "--disable-quic",
              "--no-first-run",
              "--disable-background-networking",
              "--disable-component-update",
              "--disable-sync",
              "--user-data-dir=profile",
              "--virtual-time-budget=5000",
              "--dump-dom",
              address);
    }
    assertThat(document).contains(texts);
    return document;
  }

  /** Starts the node, and returns the address of its page. */
  private String startNode() throws IOException {
    InstalledNodeTest.installIn(home);
    Files.writeString(
        home.resolve("conf/node.conf"),
        """
        init = true
        runtime = process
        name = m1
        listen = 127.0.0.1:0
        data = HOME/data
        engine = HOME/engine.sock
        monitor = 127.0.0.1:0
        monitor-cert = HOME/m1.pem
        monitor-key = HOME/m1.key
        monitor-ca = HOME/ca.pem
        """
            .replace("HOME", home.toString()));
    node =
        command(
                List.of(
                    home.resolve("bin/swarm4j").toString(), "node", "--config", "conf/node.conf"))
            .redirectErrorStream(true)
            .start();
    List<String> said =
        node.inputReader(UTF_8).lines().takeWhile(line -> !line.startsWith("Ctrl-C")).toList();
    String prefix = "live page: ";
    assertThat(said).anyMatch(line -> line.startsWith(prefix + "https://127.0.0.1:"));
    return said.stream()
        .filter(line -> line.startsWith(prefix))
        .findFirst()
        .orElseThrow()
        .substring(prefix.length());
  }

  @Test
  void theMonitorPortExplainsATaskButShowsNoneOfItsOutput() throws Exception {
    Surroundings.require(
        Stream.of("chromium", "certutil", "openssl", "curl")
            .allMatch(name -> Files.isExecutable(Path.of("/usr/bin", name))),
        "Debian's packages chromium, libnss3-tools, openssl and curl");
    run("sh", "-c", CERTIFICATES);
    Files.writeString(
        Files.createDirectories(home.resolve("profile/Default")).resolve("Preferences"),
        PREFERENCES);
    String page = startNode();
    assertThat(engine("/services/create", "-H", "Content-Type: application/json", "-d", SERVICE))
        .contains("\"ID\"");
    String log = "/services/web/logs?stdout=1";
    for (int i = 0; i < 600 && !engine(log).contains("confidential"); i++) {
      LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
    }
    assertThat(engine(log)).as(engine("/tasks")).contains("confidential");
    String task = new ObjectMapper().readTree(engine("/tasks")).at("/0/ID").asText();

    for (String time : List.of("", "?at=" + Instant.now())) {
      assertThat(
              load(
                  page + time + "#task/" + task,
                  "1 of 1 node ready",
                  "web.1 is starting",
                  "should run",
                  "does not show task output"))
          .doesNotContain("confidential");
    }
  }
}
