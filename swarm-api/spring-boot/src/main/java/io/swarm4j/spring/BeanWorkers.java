package io.swarm4j.spring;

import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.internal.workers.Declaration;
import io.swarm4j.node.SwarmNode;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils.MethodFilter;

/**
 * Declares the annotated methods of beans as workers, and runs them only while the beans are ready.
 *
 * <p>The methods are found by the beans' types, before any of them is made: so a bean with workers
 * may use the swarm, and a member never appears without its declarations.
 */
@Configuration(proxyBeanMethods = false)
@Lazy(false)
final class BeanWorkers
    implements SmartInitializingSingleton, SmartLifecycle, ApplicationListener<ContextClosedEvent> {

  /** Before the web server at the start, after it at the end; the reverse for connection pools. */
  private static final int PHASE = DEFAULT_PHASE - 4096;

  private final ConfigurableApplicationContext context;
  private final ConfigurableListableBeanFactory beans;
  private final CountDownLatch started = new CountDownLatch(1);
  private volatile @Nullable List<WorkerMethod> declared;
  private final AtomicBoolean ended = new AtomicBoolean();
  private volatile boolean running;
  private volatile boolean closing;

  BeanWorkers(ConfigurableApplicationContext context) {
    this.context = context;
    this.beans = context.getBeanFactory();
  }

  @Bean
  @Lazy
  Workers annotatedWorkers(ObjectProvider<Consumer<Workers.Builder>> customizers) {
    Workers.Builder builder = Workers.builder();
    String version = context.getEnvironment().getProperty("spring.application.version", "");
    if (version.contains(".") && Declaration.isVersion(version)) { // a commit's id has no order
      builder.version(version);
    }
    List<WorkerMethod> methods = methods();
    methods.forEach(method -> method.declare(builder));
    customizers.orderedStream().forEach(customizer -> customizer.accept(builder));
    declared = methods;
    return builder.build();
  }

  private List<WorkerMethod> methods() {
    List<WorkerMethod> methods = new ArrayList<>();
    for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
      Class<?> type =
          ScopedProxyUtils.isScopedTarget(name)
              ? null
              : AutoProxyUtils.determineTargetClass(beans, name);
      if (type != null && mayHaveWorkers(type)) {
        MethodFilter annotated = method -> !WorkerMethod.annotations(method).isEmpty();
        select(ClassUtils.getUserClass(type), annotated).stream()
            .sorted(Comparator.comparing(Method::toString))
            .forEach(method -> methods.add(new WorkerMethod(beans, started, name, method)));
      }
    }
    return methods;
  }

  private static boolean mayHaveWorkers(Class<?> type) {
    return AnnotationUtils.isCandidateClass(type, WorkerMethod.ANNOTATIONS)
        && !type.getName().startsWith("org.springframework.");
  }

  private static List<Method> select(Class<?> type, MethodFilter filter) {
    try {
      return List.copyOf(MethodIntrospector.selectMethods(type, filter));
    } catch (IllegalStateException | LinkageError unresolvable) {
      return List.of(); // a library's bean whose methods name an optional dependency
    }
  }

  /** No annotation is left without effect, now that the beans' own classes are known. */
  @Override
  public void afterSingletonsInstantiated() {
    PropertyCheck properties = new PropertyCheck(context.getEnvironment());
    if (hasMember(beans)) {
      properties.refuseInCluster();
    }
    properties.warn();
    List<WorkerMethod> methods = methods();
    if (!methods.isEmpty()) {
      beans.getBeansOfType(Swarm.class); // also where beans are lazy
    }
    List<WorkerMethod> known = declared;
    for (WorkerMethod method : methods) {
      method.require(
          known != null,
          "the application makes its own swarm; inject the bean of type Workers there, and pass it"
              + " to the builder's declare");
      method.require(
          known != null && known.stream().anyMatch(method::isSameAs),
          "the bean's declared type does not show the method; let its @Bean method return the class");
      method.checkProxy();
    }
  }

  /** Whether the application's beans have become ready. */
  boolean hasStarted() {
    return started.getCount() == 0;
  }

  @Override
  public void start() {
    running = true;
    if (!hasStarted() && beans instanceof DefaultSingletonBeanRegistry singletons) {
      // A start that fails from now on destroys the beans without an event, the last one first.
      singletons.registerDisposableBean(getClass().getName() + ".workers", this::endWorkers);
    }
    started.countDown();
  }

  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    closing |= event.getApplicationContext() == context;
    if (closing && !running) { // stopped or paused before, and therefore not stopped again
      endWorkers();
    }
  }

  /** Workers end before any bean is destroyed. A context that only pauses keeps its swarm. */
  @Override
  public void stop() {
    running = false;
    if (closing) {
      endWorkers();
    }
  }

  private void endWorkers() {
    if (!ended.getAndSet(true) && hasWorkers()) {
      if (hasMember(beans)) {
        Members.close(beans);
      }
      beans.getBeansOfType(Swarm.class).values().forEach(Swarm::close);
    }
  }

  /** Whether the application has a bean that is a member of a cluster. */
  static boolean hasMember(ListableBeanFactory beans) {
    return ClassUtils.isPresent("io.swarm4j.node.SwarmNode", BeanWorkers.class.getClassLoader())
        && Members.exist(beans);
  }

  /** Whether the application has declared any, by annotations or by beans. */
  boolean hasWorkers() {
    return declared != null
        && beans.getBeanProvider(Workers.class).stream().anyMatch(all -> !all.specs().isEmpty());
  }

  /** Loaded only where the optional artifact is. */
  private static final class Members {
    static boolean exist(ListableBeanFactory beans) {
      return beans.getBeanNamesForType(SwarmNode.class, true, false).length > 0;
    }

    static void close(ConfigurableListableBeanFactory beans) {
      beans.getBeansOfType(SwarmNode.class).values().forEach(SwarmNode::close);
    }
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }
}
