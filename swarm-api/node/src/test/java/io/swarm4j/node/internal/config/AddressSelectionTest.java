package io.swarm4j.node.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Ip;
import io.swarm4j.time.VirtualTime;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AddressSelectionTest {
  private static final List<String> MANAGERS = List.of("10.0.0.9:2377");
  private static final NodeAddresses NONE = NodeAddresses.NONE;

  private final VirtualTime time = new VirtualTime(1);
  private final List<String> moves = new ArrayList<>();
  private HostAddresses host = host("eth0=10.0.0.1");

  /**
   * Returns a host with the given addresses. Its route to the managers uses the last address as the
   * source.
   */
  private static HostAddresses host(String... addresses) {
    List<HostAddresses.Entry> all =
        Stream.of(addresses)
            .map(each -> each.split("=", -1))
            .map(each -> new HostAddresses.Entry(each[1], each[0], true))
            .toList();
    return new HostAddresses(
        all, Set.of("eth0", "eth1"), peer -> all.get(all.size() - 1).address());
  }

  private static NodeAddresses advertise(String address) {
    return new NodeAddresses(null, HostPort.parse(address, 0), null);
  }

  private AddressSelection join(NodeAddresses configured, String advertise, String data) {
    return AddressSelection.of(configured).with(null, advertise, data).settle(host, MANAGERS);
  }

  private AddressSelection restart(AddressSelection before, NodeAddresses configured) {
    return read(before.text()).reconfigured(configured).settle(host, MANAGERS);
  }

  private static AddressSelection read(String text) {
    Properties file = new Properties();
    try {
      file.load(new StringReader(text));
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return AddressSelection.read(file);
  }

  private static String at(AddressSelection places) {
    return places.inUse().advertisedHost();
  }

  private AddressWatch watch(AddressSelection places) {
    AddressWatch watch =
        new AddressWatch(
            "w1",
            places,
            time.newLoop("w1"),
            () -> host,
            address -> host.has(address),
            now -> moves.add(at(now)));
    watch.start();
    check(1);
    return watch;
  }

  private void check(int times) {
    time.advance(AddressWatch.PERIOD.multipliedBy(times));
  }

  @Test
  void aSecondAddressChangesNothing() {
    AddressSelection chosen = join(NONE, null, null);
    AddressSelection ofLink = join(NONE, "eth0", "eth0");
    host = host("eth0=10.0.0.150", "eth0=10.0.0.1", "vpn0=172.16.0.1");

    assertThat(restart(chosen, NONE)).isEqualTo(chosen);
    assertThat(restart(ofLink, NONE)).isEqualTo(ofLink);
  }

  @Test
  void aChosenAddressThatIsGoneGivesWayToThatOfItsInterface() {
    AddressSelection before = join(NONE, null, null);
    host = host("eth0=10.0.0.11", "vpn0=172.16.0.1");

    assertThat(at(restart(before, NONE))).isEqualTo("10.0.0.11");
  }

  @Test
  void ofSeveralAddressesTheOneThatLeadsToTheManagersIsChosen() {
    host = host("vpn0=172.16.0.1", "eth0=10.0.0.1");

    assertThat(at(join(NONE, null, null))).isEqualTo("10.0.0.1");
    assertThatThrownBy(() -> AddressSelection.of(NONE).settle(host, List.of()))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContainingAll("172.16.0.1", "10.0.0.1", "multiple addresses");
  }

  @Test
  void mostRecentlySpecifiedAdvertiseAddressWins() {
    AddressSelection joined = join(advertise("10.0.0.1"), "203.0.113.1", null);
    AddressSelection changed = restart(joined, advertise("10.0.0.11"));

    assertThat(at(restart(joined, advertise("10.0.0.1")))).isEqualTo("203.0.113.1");
    assertThat(at(restart(restart(joined, NONE), advertise("10.0.0.1")))).isEqualTo("203.0.113.1");
    assertThat(at(changed)).isEqualTo("10.0.0.11");
    assertThat(at(restart(changed, NONE))).isEqualTo("10.0.0.11");
  }

  @Test
  void newListenAddressReplacesALocalAdvertiseAddressButNotANatAddress() {
    AddressSelection own = join(NONE, "10.0.0.1", null);
    AddressSelection translated = join(NONE, "203.0.113.1", null);
    NodeAddresses listen = new NodeAddresses(HostPort.parse("10.0.0.11"), null, null);

    assertThat(at(restart(own, listen))).isEqualTo("10.0.0.11");
    assertThat(at(restart(translated, listen))).isEqualTo("203.0.113.1");
  }

  @Test
  void aDataPathOfItsOwnStaysWhenTheAdvertisedAddressChanges() {
    AddressSelection apart = restart(join(NONE, "10.0.0.1", "10.1.0.1"), advertise("10.0.0.11"));
    AddressSelection same = restart(join(NONE, "10.0.0.1", "10.0.0.1"), advertise("10.0.0.11"));

    assertThat(apart.inUse().dataAddress()).isEqualTo("10.1.0.1");
    assertThat(same.inUse().dataAddress()).isNull();
  }

  @Test
  void addressStoredByAnEarlierVersionIsUsedUntilASettingOverridesIt() {
    AddressSelection earlier = read("listen=0.0.0.0:2377\nadvertise=10.0.0.5:0\ndata=\n");
    AddressSelection chosen = read("listen=0.0.0.0:2377\nadvertise=\ndata=\n").foundAt("10.0.0.1");
    host = host("eth0=10.0.0.1", "eth0=10.0.0.150");

    assertThat(at(restart(earlier, NONE))).isEqualTo("10.0.0.5");
    assertThat(at(restart(earlier, advertise("10.0.0.11")))).isEqualTo("10.0.0.11");
    assertThat(at(restart(chosen, NONE))).isEqualTo("10.0.0.1");
  }

  @Test
  void anInterfaceWithoutAnAddressIsRefused() {
    assertThatThrownBy(() -> join(NONE, "eth1", null))
        .hasMessage("interface eth1 has no IPv4 address");
  }

  @Test
  void aRunningNodeFollowsItsInterface() {
    AddressWatch chosen = watch(join(NONE, null, null));
    AddressWatch named = watch(join(NONE, "eth0", null));

    host = host("vpn0=172.16.0.1");
    check(3);
    assertThat(moves).isEmpty();
    assertThat(chosen.troubles()).hasSize(1);

    host = host("vpn0=172.16.0.1", "eth0=10.0.0.22");
    check(1);
    assertThat(moves).containsExactly("10.0.0.22", "10.0.0.22");
    assertThat(List.of(chosen.troubles(), named.troubles())).allMatch(List::isEmpty);
  }

  @Test
  void aNamedAddressThatIsLostIsReportedUntilItIsBack() {
    AddressWatch watch = watch(join(NONE, "10.0.0.1", null));

    host = host("eth0=10.0.0.22");
    check(2);
    assertThat(watch.troubles())
        .containsExactly(
            "the host of node w1 no longer has the node's address 10.0.0.1, only 10.0.0.22; restore the address, or restart the node with its new address in the setting advertise");

    host = host("eth0=10.0.0.1");
    check(1);
    assertThat(watch.troubles()).isEmpty();
    assertThat(moves).isEmpty();
  }

  @Test
  void aTranslatedAddressIsNotMissed() {
    AddressWatch watch = watch(join(NONE, "203.0.113.1", null));

    check(3);

    assertThat(watch.troubles()).isEmpty();
  }

  @Test
  void aListedMemberThatListensElsewhereAtItsNextStartIsFoundThere() {
    HostPort first = HostPort.parse("127.0.0.11:2377");
    HostPort next = HostPort.parse("127.0.0.21:2377");
    AddressSelection listed =
        AddressSelection.of(new NodeAddresses(first, null, null)).listedAt(first).settle(List.of());

    AddressSelection moved =
        listed.reconfigured(new NodeAddresses(next, null, null)).settle(List.of());

    assertThat(listed.inUse().advertisedHost()).isEqualTo(first.host());
    assertThat(moved.inUse().advertisedHost()).isEqualTo(next.host());
  }

  private AddressSelection init(NodeAddresses configured) {
    return AddressSelection.of(configured)
        .with(null, null, null)
        .settleNew(() -> host, () -> {}, List.of());
  }

  @Test
  void newNodeWithOnlyIpv6ChoosesItAndKeepsThatFamily() {
    for (NodeAddresses configured : List.of(NONE, advertise("eth0"))) {
      host = host("eth0=fd00::1");
      AddressSelection chosen = init(configured);
      host = host("eth0=10.0.0.1", "eth0=fd00::2");

      assertThat(at(chosen)).isEqualTo("fd00::1");
      assertThat(at(restart(chosen, configured))).isEqualTo("fd00::2");
    }
  }

  @Test
  void newNodePrefersAnIpv4AddressThatArrivesLate() {
    host = host("eth0=fd00::1");

    AddressSelection chosen =
        AddressSelection.of(NONE)
            .settleNew(() -> host, () -> host = host("eth0=fd00::1", "eth0=10.0.0.1"), List.of());

    assertThat(at(chosen)).isEqualTo("10.0.0.1");
  }

  @Test
  void existingNodeDoesNotMoveToIpv6() {
    AddressSelection onIpv4 = init(NONE);
    host = host();
    AddressSelection onLoopback = init(NONE);
    host = host("eth0=fd00::1");

    assertThat(at(restart(onIpv4, NONE))).isEqualTo("10.0.0.1");
    assertThat(at(restart(onLoopback, NONE))).isEqualTo("127.0.0.1");
    assertThat(at(restart(AddressSelection.of(NONE), NONE))).isEqualTo("127.0.0.1");
  }

  @Test
  void joiningNodeReplacesATemporarySourceByTheStableAddressOfItsPrefix() {
    host =
        new HostAddresses(
            List.of(
                new HostAddresses.Entry("fd01::1", "eth0", true),
                new HostAddresses.Entry("fd00::abc", "eth0", false),
                new HostAddresses.Entry("fd00::1", "eth0", true)),
            Set.of("eth0"),
            peer -> "fd00::abc");

    assertThat(at(AddressSelection.of(NONE).settleNew(() -> host, () -> {}, List.of("fd00::9"))))
        .isEqualTo("fd00::1");
    assertThat(
            HostAddresses.unstable(
                List.of(
                    "fd000000000000000000000000000abc 02 40 00 01   eth0",
                    "fd000000000000000000000000000001 02 40 00 80   eth0")))
        .containsExactly(Ip.parse("fd00::abc"));
  }

  @Test
  void everySpellingOfAnIpv6AddressGivesTheSameAddress() {
    for (String spelling :
        List.of("FD00::1", "[fd00:0:0:0:0:0:0:1]", "[fd00::0001]:2377", "fd00::0.0.0.1")) {
      assertThat(at(init(advertise(spelling)))).isEqualTo("fd00::1");
    }
  }
}
