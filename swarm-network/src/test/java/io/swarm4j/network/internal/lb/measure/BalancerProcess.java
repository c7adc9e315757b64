package io.swarm4j.network.internal.lb.measure;

import io.swarm4j.network.internal.lb.Backend;
import io.swarm4j.network.internal.lb.Balancer;
import io.swarm4j.network.internal.lb.BalancerConfig;
import io.swarm4j.network.internal.lb.Frontend;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * A program that runs a balancer in front of one port. It prints its own port, and exits when its
 * standard input is closed.
 */
final class BalancerProcess {
  private BalancerProcess() {}

  public static void main(String[] args) throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    Backend backend =
        new Backend("a", new InetSocketAddress(loopback, Integer.parseInt(args[0])), true);
    Frontend frontend = Frontend.tcp("web", new InetSocketAddress(loopback, 0), List.of(backend));
    Balancer balancer = Balancer.builder("measure").threads(Integer.parseInt(args[1])).build();
    balancer
        .apply(new BalancerConfig(1, List.of(frontend)))
        .thenAccept(applied -> System.out.println(applied.listening().get(0).actual().getPort()));
    Children.endWithStandardInput();
    Thread.currentThread().join();
  }
}
