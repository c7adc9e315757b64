package io.swarm4j.spring;

import io.swarm4j.Program;
import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.SwarmNodeBuilder;
import io.swarm4j.store.internal.InUseInThisProcess;
import io.swarm4j.time.AdjustableTime;
import io.swarm4j.time.RealTime;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Makes the application a member of a cluster if it has any property under {@code swarm4j.cluster}.
 * Beans of type {@code Consumer<SwarmNodeBuilder>} can configure the settings for which there is no
 * property.
 */
@AutoConfiguration(before = SwarmAutoConfiguration.class)
@Conditional(SwarmClusterAutoConfiguration.Configured.class)
@EnableConfigurationProperties({SwarmProperties.class, ClusterProperties.class})
@Import(BeanWorkers.class)
class SwarmClusterAutoConfiguration {

  /**
   * Matches if the application has a property under {@code swarm4j.cluster}. If it has such a
   * property but lacks the artifact {@code swarm-node}, this condition throws and the application
   * does not start. Otherwise each instance of the application would run its own swarm instead of
   * joining the cluster.
   */
  static final class Configured implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      if (!ClusterProperties.arePresent(context.getEnvironment())) {
        return false;
      }
      ClusterProperties.requireNodeArtifact(context.getClassLoader());
      return true;
    }
  }

  /**
   * Registers the beans of this configuration programmatically. This is needed if ahead-of-time
   * processing found the condition false at build time, but cluster properties are present at run
   * time.
   */
  static void register(BeanDefinitionRegistry registry, ListableBeanFactory beans) {
    SwarmClusterAutoConfiguration cluster = new SwarmClusterAutoConfiguration();
    if (beans.getBeanNamesForType(SwarmNode.class, true, false).length == 0) {
      RootBeanDefinition node =
          new RootBeanDefinition(
              SwarmNode.class,
              () ->
                  cluster.swarmNode(
                      beans.getBean(SwarmProperties.class),
                      beans.getBean(ClusterProperties.class),
                      beans,
                      beans.getBean(BeanWorkers.class),
                      beans.getBeanProvider(
                          ResolvableType.forClassWithGenerics(
                              Consumer.class, SwarmNodeBuilder.class))));
      node.setDestroyMethodName("close");
      registry.registerBeanDefinition("swarmNode", node);
    }
    RootBeanDefinition swarm =
        new RootBeanDefinition(Swarm.class, () -> cluster.swarm(beans.getBean(SwarmNode.class)));
    swarm.setDestroyMethodName("");
    registry.removeBeanDefinition("swarm");
    registry.registerBeanDefinition("swarm", swarm);
    registry.registerBeanDefinition(
        "swarmClusterTroubles",
        new RootBeanDefinition(
            ClusterTroubles.class,
            () -> cluster.swarmClusterTroubles(beans.getBean(SwarmNode.class))));
  }

  /** Builds and starts the application's cluster member, without waiting for the other members. */
  @Bean(destroyMethod = "close")
  @ConditionalOnMissingBean
  SwarmNode swarmNode(
      SwarmProperties swarm,
      ClusterProperties cluster,
      ListableBeanFactory beans,
      BeanWorkers lifecycle,
      ObjectProvider<Consumer<SwarmNodeBuilder>> customizers) {
    new PropertyCheck(beans.getBean(Environment.class)).reject();
    check(swarm, cluster);
    if (beans.getBeanNamesForType(SwarmCustomizer.class).length > 0) {
      LoggerFactory.getLogger(SwarmClusterAutoConfiguration.class)
          .warn("a SwarmCustomizer has no effect on a cluster: use a Consumer<SwarmNodeBuilder>");
    }
    if (beans.getBean(Environment.class).containsProperty("swarm4j.name")) {
      LoggerFactory.getLogger(SwarmClusterAutoConfiguration.class)
          .warn("swarm4j.name has no effect on a cluster; did you mean swarm4j.cluster.hostname?");
    }
    TrainingRun training = TrainingRun.of(beans);
    if (training != null) {
      // Skips the properties and the customizers, because both can name the cluster's members.
      SwarmNode alone =
          training.start(
              directory ->
                  addBeans(SwarmNode.builder(directory).listen("127.0.0.1:0"), beans, lifecycle)
                      .start(),
              SwarmNode::close);
      alone.init();
      return alone;
    }
    SwarmNodeBuilder builder =
        SwarmNode.builder(Objects.requireNonNull(swarm.dataDirectory()))
            .publishOnLocalhost(swarm.publishOnLocalhost());
    apply(cluster, builder);
    addBeans(builder, beans, lifecycle);
    customizers.orderedStream().forEach(customizer -> customizer.accept(builder));
    try {
      return RestoreRequest.start(
          builder, cluster, Objects.requireNonNull(swarm.dataDirectory()), new RealTime().now());
      // Adds the name of the Spring property to the error if the advertised address is invalid. The
      // address cannot be validated before the node starts, because it may be the name of a network
      // interface.
    } catch (InvalidSpecException refused) {
      boolean own =
          refused.faults().stream().anyMatch(each -> each.value().equals(cluster.advertise()));
      throw own ? named("advertise", refused) : refused;
    } catch (SwarmException failed) {
      if (failed instanceof InUseInThisProcess) {
        LoggerFactory.getLogger(SwarmClusterAutoConfiguration.class)
            .warn(
                "a Consumer<SwarmNodeBuilder> must not call start or restore, because that starts a"
                    + " second node; to restore a backup, set swarm4j.cluster.restore-from");
      }
      throw failed;
    }
  }

  private static SwarmNodeBuilder addBeans(
      SwarmNodeBuilder builder, ListableBeanFactory beans, BeanWorkers lifecycle) {
    beans.getBeanProvider(AdjustableTime.class).ifAvailable(builder::time);
    JvmImages.Builder images = JvmImages.builder();
    SwarmAutoConfiguration.forEachImage(beans, images::image);
    builder.images(images.build());
    BeanFactoryUtils.beansOfTypeIncludingAncestors(beans, Program.class).forEach(builder::image);
    beans.getBeanProvider(Workers.class).orderedStream().forEach(builder::declare);
    if (lifecycle.hasWorkers()) {
      builder.addRuntime((_, _, _) -> new StartingApplication(lifecycle::hasStarted));
    }
    return builder;
  }

  private static void check(SwarmProperties swarm, ClusterProperties cluster) {
    boolean named = cluster.dnsName() != null;
    String alone =
        "no value; remove this property, because each process of a cluster is exactly one manager";
    Check.of("swarm4j")
        .that(
            named == cluster.members().isEmpty(),
            "cluster.members",
            cluster.members(),
            "either the addresses of all members, or swarm4j.cluster.dns-name")
        .that(
            named == (cluster.expected() != null),
            "cluster.expected",
            cluster.expected() == null ? "" : cluster.expected(),
            "the number of members if swarm4j.cluster.dns-name is set, and no value otherwise")
        .that(cluster.secret() != null, Code.MISSING, "cluster.secret", "", "a shared secret")
        .that(
            swarm.dataDirectory() != null,
            Code.MISSING,
            "data-directory",
            "",
            "a directory that only this member uses")
        .that(swarm.managers() == 1, "managers", swarm.managers(), alone)
        .that(swarm.workers() == 0, "workers", swarm.workers(), alone)
        .that(
            !swarm.docker(),
            "docker",
            true,
            "no value; for containers on several machines, set KernelDocker as the runtime in a Consumer<SwarmNodeBuilder>")
        .that(
            !swarm.detach(),
            "detach",
            true,
            "no value; to keep a member's containers, call SwarmNode.detach before the application ends")
        .orThrow();
  }

  private static void apply(ClusterProperties cluster, SwarmNodeBuilder builder) {
    if (cluster.dnsName() == null) {
      set("members", cluster.members(), builder::members);
    }
    set(
        "dns-name",
        cluster.dnsName(),
        name -> builder.members(name, Objects.requireNonNull(cluster.expected())));
    set("secret", cluster.secret(), builder::secret);
    set(
        "accepted-secrets",
        cluster.secret(),
        secret -> builder.secret(secret, cluster.acceptedSecrets().toArray(String[]::new)));
    set("id", cluster.id(), builder::clusterId);
    set("listen", cluster.listen(), builder::listen);
    set("advertise", cluster.advertise(), builder::advertise);
    set("hostname", cluster.hostname(), builder::hostname);
    set("failover", cluster.failover(), builder::failover);
  }

  /**
   * Passes a property to the builder if the property is set. If the builder rejects the value, the
   * error is rewritten to name the Spring property.
   */
  private static <T> void set(String name, @Nullable T value, Consumer<T> setter) {
    try {
      if (value != null) {
        setter.accept(value);
      }
    } catch (InvalidSpecException refused) {
      throw named(name, refused);
    }
  }

  private static InvalidSpecException named(String name, InvalidSpecException refused) {
    return new InvalidSpecException(
        refused.faults().stream()
            .map(fault -> name.equals("id") ? hidden(fault) : fault)
            .map(fault ->
                new Fault(fault.code(), property(name, fault), fault.value(), fault.accepted()))
            .toList());
  }

  private static String property(String name, Fault fault) {
    return ClusterProperties.PREFIX + "." + (fault.path().endsWith("expected") ? "expected" : name);
  }

  /**
   * Returns a copy of a validation error for the cluster id, with the rejected value hidden. The
   * user may have entered the cluster's secret as the id by mistake, because the two properties are
   * adjacent in the configuration.
   */
  private static Fault hidden(Fault fault) {
    return new Fault(fault.code(), fault.path(), Disclosure.HIDDEN, fault.accepted());
  }

  /**
   * Exposes the member's swarm as a bean. The bean has no destroy method, because the swarm is
   * closed with the {@code SwarmNode}.
   */
  @Bean(destroyMethod = "")
  @ConditionalOnMissingBean
  Swarm swarm(SwarmNode node) {
    return node.swarm();
  }

  @Bean
  ClusterTroubles swarmClusterTroubles(SwarmNode node) {
    return new ClusterTroubles() {
      @Override
      public List<String> now() {
        return node.troubles();
      }

      @Override
      public List<String> warnings() {
        return node.warnings();
      }

      @Override
      public Optional<String> failure() {
        return node.failure();
      }

      @Override
      public boolean isReady() {
        return node.isReady();
      }
    };
  }
}
