package io.swarm4j.network.internal.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.internal.dns.Discovery;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.RealTime;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that each network gets its DNS server, even if the servers of other networks fail. */
@Timeout(60)
class NamePlaneTest {
  private final LoopbackLease lease = LoopbackLease.acquire(LoopbackLease.FIRST_BLOCK);
  private final Loop loop = new RealTime().newLoop("names");
  private final Network first = network(1, 1);
  private final Network second = network(2, 2);
  private final View view = stateWith(first, second);
  private final NamePlane names =
      new NamePlane(
          "test", loop, Chance.secure(), new Discovery(() -> view), lease.subnet()::contains);

  @AfterEach
  void close() {
    CompletableFuture.runAsync(names::close, loop).join();
    loop.close();
    lease.close();
  }

  private Network network(int id, int octet) {
    Ip gateway = lease.subnet().first().plus((octet << 8) + 1);
    IpPool pool = new IpPool(new Subnet(gateway, 24), null, gateway, Map.of());
    return Network.create(new NetworkId(0, id), NetworkSpec.overlay("n" + id))
        .withPools(List.of(pool), 4096 + id);
  }

  private static View stateWith(Network... networks) {
    StoreTransaction tx = new StoreTransaction(View.EMPTY, Instant.EPOCH, Integer.MAX_VALUE);
    List.of(networks).forEach(tx::put);
    return tx.result();
  }

  private static DatagramSocket take(Network network, int port) throws IOException {
    Ip gateway = network.pools().get(0).gateway();
    return new DatagramSocket(new InetSocketAddress(gateway.toInetAddress(), port));
  }

  private void await(Predicate<Map<NetworkId, InetSocketAddress>> condition) throws Exception {
    CompletableFuture<Void> met = new CompletableFuture<>();
    check(condition, met);
    met.get();
  }

  private void check(
      Predicate<Map<NetworkId, InetSocketAddress>> condition, CompletableFuture<Void> met) {
    if (condition.test(names.open())) {
      met.complete(null);
    } else {
      loop.schedule(Duration.ofMillis(10), () -> check(condition, met));
    }
  }

  @Test
  void aNetworkWithoutNameServerGetsOneOnceItsPortIsFree() throws Exception {
    int usual;
    try (DatagramSocket other = take(first, 10_053)) {
      // Port 53 needs a privilege that this process may not have.
      usual = mayUse53() ? 53 : 10_053;
      DatagramSocket dns = usual == 53 ? take(first, 53) : null;
      loop.execute(() -> names.reset(view));
      await(open -> open.containsKey(second.id()));
      assertThat(names.open()).containsOnlyKeys(second.id());
      assertThat(names.open().get(second.id()).getPort()).isEqualTo(usual);
      if (dns != null) {
        dns.close();
      }
    }

    // The server may briefly use the fallback port before it switches to the usual port.
    await(open -> open.containsKey(first.id()) && open.get(first.id()).getPort() == usual);
  }

  private boolean mayUse53() {
    try (DatagramSocket probe = take(second, 53)) {
      return probe.isBound();
    } catch (IOException refused) {
      return false;
    }
  }

  @Test
  void gatewaysOfOtherMachinesAreLeftAlone() throws Exception {
    IpPool pool = IpPool.of("10.0.9.0/24");
    Network foreign =
        Network.create(new NetworkId(0, 3), NetworkSpec.overlay("n3"))
            .withPools(
                List.of(new IpPool(pool.subnet(), null, Ip.parse("10.0.9.1"), Map.of())), 5000);
    View mixed = stateWith(foreign, second);

    loop.execute(() -> names.reset(mixed));
    await(open -> open.containsKey(second.id()));

    assertThat(names.open()).containsOnlyKeys(second.id());
    assertThat(names.differences(mixed)).isEmpty();
  }
}
