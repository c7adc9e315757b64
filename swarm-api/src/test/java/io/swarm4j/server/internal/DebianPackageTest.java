package io.swarm4j.server.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.testing.Surroundings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs the Debian package into an overlay of this machine's root file system, in separate
 * namespaces.
 */
@Tag("integration")
@Tag("engines")
class DebianPackageTest {
  private static final String ENTER =
      """
      mount -t tmpfs tmpfs "$1/overlay"
      cd "$1/overlay"
      mkdir changes work root
      mount -t overlay overlay -o lowerdir=/,upperdir=changes,workdir=work root
      mount -t proc proc root/proc
      mount -t tmpfs tmpfs root/run
      mount --rbind /dev root/dev
      cp ../*.deb root/run
      exec chroot root sh -exc "$2"
      """;

  private static final String LIFE =
      """
      dpkg -i --force-depends /run/1.deb
      grep -x User=swarm4j /lib/systemd/system/swarm4j.service
      echo 'init = true' >> /etc/swarm4j/node.conf
      runuser -u swarm4j -- swarm4j help
      runuser -u swarm4j -- sh -c 'echo kept > /var/lib/swarm4j/state'
      dpkg -i --force-depends /run/2.deb
      grep -x -e 'init = true' /etc/swarm4j/node.conf
      grep -x 'runtime = process' /etc/swarm4j/node.conf
      touch /opt/swarm4j/lib/classes-1-2.jsa
      dpkg --purge swarm4j
      test ! -e /opt/swarm4j
      echo "the data is $(cat /var/lib/swarm4j/state)"
      """;

  /** Upgrades and removes the package, with a systemctl that only records its arguments. */
  private static final String UNDER_POLICY =
      """
      mkdir -p /run/systemd/system /run/bin
      printf '#!/bin/sh\\necho "$*" >> /run/calls\\n' > /run/bin/systemctl
      printf '#!/bin/sh\\nexit STATUS\\n' > /usr/sbin/policy-rc.d
      chmod +x /run/bin/systemctl /usr/sbin/policy-rc.d
      export PATH=/run/bin:$PATH
      dpkg -i --force-depends /run/1.deb
      RUNNING
      dpkg -i --force-depends /run/2.deb
      dpkg --remove swarm4j
      sed 's/^/systemctl: /' /run/calls
      """;

  /** Pretends that a node runs that can restart in place, and records the calls of swarm4j. */
  private static final String NEW_NODE =
      """
      sed -i 's|^engine = .*|engine = /run/own.sock|' /etc/swarm4j/node.conf
      perl -MIO::Socket::UNIX -e 'IO::Socket::UNIX->new(Local => "/run/own.sock.ctl") or die'
      printf '#!/bin/sh\\necho "swarm4j $* of swarm4j.service" >> /run/calls\\n' > /run/bin/swarm4j
      chmod +x /run/bin/swarm4j
      """;

  @TempDir static Path folder;

  @BeforeAll
  static void buildTwoVersions() throws Exception {
    Surroundings.require(
        System.getProperty("user.name").equals("root") && Files.exists(Path.of("/usr/bin/dpkg")),
        "root on Debian");
    String make = InstalledNodeTest.ARCHIVE.resolveSibling("deb/make-deb").toString();
    for (String version : new String[] {"1", "2"}) {
      run(make, "" + InstalledNodeTest.archive(), version, folder + "/" + version + ".deb");
    }
    Files.createDirectory(folder.resolve("overlay"));
  }

  @Test
  void anUpgradeKeepsTheSettingsAndAPurgeKeepsTheData() throws Exception {
    assertThat(inOverlay(LIFE)).contains("the data is kept");
  }

  @Test
  void anUpgradeRestartsTheNodeAndARemovalStopsIt() throws Exception {
    assertThat(callsOfSystemctl(0, ""))
        .containsExactly(
            "try-restart swarm4j.service", "stop swarm4j.service", "disable swarm4j.service");
  }

  @Test
  void theMachinesPolicyCanForbidTheRestartAndTheStop() throws Exception {
    assertThat(callsOfSystemctl(101, "")).containsExactly("disable swarm4j.service");
    assertThat(callsOfSystemctl(101, NEW_NODE)).containsExactly("disable swarm4j.service");
  }

  @Test
  void anUpgradeRestartsANodeInPlaceIfItCan() throws Exception {
    assertThat(callsOfSystemctl(0, NEW_NODE))
        .containsExactly(
            "swarm4j restart --engine /run/own.sock of swarm4j.service",
            "stop swarm4j.service",
            "disable swarm4j.service");
  }

  @Test
  @Tag("weekly")
  void lintianFindsNoError() throws Exception {
    Surroundings.require(Files.exists(Path.of("/usr/bin/lintian")), "lintian");

    assertThat(run("lintian", "--fail-on", "error", folder + "/1.deb").lines())
        .noneMatch(line -> line.startsWith("E: "));
  }

  /** Returns the calls that concern the node, if policy-rc.d exits with the given status. */
  private static List<String> callsOfSystemctl(int policy, String running) throws Exception {
    return inOverlay(
            UNDER_POLICY.replace("STATUS", Integer.toString(policy)).replace("RUNNING", running))
        .lines()
        .filter(line -> line.startsWith("systemctl: ") && line.endsWith("swarm4j.service"))
        .map(line -> line.substring("systemctl: ".length()))
        .toList();
  }

  private static String inOverlay(String script) throws Exception {
    return run("unshare", "-mnpf", "sh", "-ec", ENTER, "sh", folder.toString(), script);
  }

  private static String run(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
