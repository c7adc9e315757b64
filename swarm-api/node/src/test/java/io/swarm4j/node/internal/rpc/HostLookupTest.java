package io.swarm4j.node.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

class HostLookupTest {
  private static final InetSocketAddress KNOWN =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 2377);

  /** The work that was given to lookup threads, which the test runs itself. */
  private final List<Runnable> lookups = new ArrayList<>();

  private final List<Object> results = new ArrayList<>();

  private NameResolver start(InetSocketAddress answer) {
    HostLookup factory =
        new HostLookup(
            () -> answer,
            work -> {
              lookups.add(work);
              return new Thread(() -> {});
            });
    NameResolver resolver = factory.newNameResolver(URI.create(HostLookup.TARGET), null);
    resolver.start(
        new NameResolver.Listener() {
          @Override
          public void onAddresses(List<EquivalentAddressGroup> servers, Attributes attributes) {
            servers.forEach(server -> results.addAll(server.getAddresses()));
          }

          @Override
          public void onError(Status error) {
            results.add(error.getCode() + ": " + error.getDescription());
          }
        });
    return resolver;
  }

  @Test
  void theCallerDoesNotWaitForTheLookupAndStartsOnlyOneAtATime() {
    start(KNOWN).refresh();
    assertThat(results).isEmpty();

    lookups.forEach(Runnable::run);

    assertThat(results).containsExactly(KNOWN);
  }

  @Test
  void anUnknownHostIsATransientFailureThatNamesTheHost() {
    start(InetSocketAddress.createUnresolved("manager-1", 2377));

    lookups.forEach(Runnable::run);

    assertThat(results).containsExactly("UNAVAILABLE: the host name manager-1 cannot be resolved");
  }

  @Test
  void aClosedChannelGetsNoResult() {
    start(KNOWN).shutdown();

    lookups.forEach(Runnable::run);

    assertThat(results).isEmpty();
  }
}
