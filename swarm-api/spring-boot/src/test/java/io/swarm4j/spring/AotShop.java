package io.swarm4j.spring;

import io.swarm4j.Swarm;
import io.swarm4j.node.SwarmNode;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/** A Spring application that prints whether it is a member of a cluster, and then exits. */
@ImportAutoConfiguration({
  SwarmAotAutoConfiguration.class,
  SwarmAutoConfiguration.class,
  SwarmClusterAutoConfiguration.class
})
public class AotShop {
  public static void main(String[] arguments) {
    try (var context = SpringApplication.run(AotShop.class, arguments)) {
      SwarmNode node = context.getBeanProvider(SwarmNode.class).getIfAvailable();
      boolean member = node != null && node.swarm().equals(context.getBean(Swarm.class));
      System.out.println(member ? context.getBean(ClusterTroubles.class).now() : "is alone");
    }
  }
}
