package io.swarm4j.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.testing.DockerHosts.EngineAction;
import io.swarm4j.testing.DockerHosts.Host;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that the Docker hosts of the test bed are separate hosts that can reach each other. */
@Tag("integration")
@Timeout(300)
@Tag("tools")
class DockerHostsTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(2);

  @Test
  void containersOnTwoHostsReachEachOther() {
    Host one = HOSTS.host(0);
    Host two = HOSTS.host(1);
    two.docker("run", "-d", "--name", "server", "swarm4j/welcome");
    String address = two.docker("inspect", "-f", "{{.NetworkSettings.IPAddress}}", "server");

    String page = one.docker("run", "--rm", "swarm4j/base", "curl", "-f", "http://" + address);

    assertThat(page).contains("Welcome");
    assertThat(one.docker("ps", "-aq")).isEmpty();
    assertThat(one.shell("ip -4 -o addr show eth0")).contains(one.address());
  }

  @Test
  void hostsReachThisMachineOnlyAtTheAddressesOfTheirBed() throws IOException {
    Host host = HOSTS.host(1);
    String gateway = host.address().replaceFirst("\\d+$", "254");
    String device = DockerHosts.run(List.of("ip", "-br", "addr", "show", "to", gateway));
    String other = gateway.replace(".0.254", ".255.1");
    DockerHosts.run(List.of("ip", "addr", "add", other + "/32", "dev", device.split("[@ ]")[0]));

    assertThat(reaches(host, gateway)).isTrue();
    assertThat(reaches(host, HOSTS.addresses().replace(".0/16", ".7"))).isTrue();
    assertThat(reaches(host, other)).isFalse();
  }

  private static boolean reaches(Host host, String address) throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName(address))) {
      String connect = "exec 3<>/dev/tcp/" + address + "/" + server.getLocalPort();
      return host.shell("timeout 2 bash -c '" + connect + "' && echo yes || true").equals("yes");
    }
  }

  @Test
  void enginesEndAndStartAgain() {
    Host host = HOSTS.host(0);

    HOSTS.engine(host, EngineAction.KILL);

    assertThatThrownBy(() -> host.docker("version")).hasMessageContaining("Cannot connect");
    HOSTS.engine(host, EngineAction.START);
    assertThat(host.docker("info", "-f", "{{.Name}}")).isEqualTo(host.name());
  }
}
