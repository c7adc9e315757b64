package io.swarm4j.spring;

import io.micrometer.observation.ObservationRegistry;
import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.internal.workers.Declaration;
import io.swarm4j.internal.workers.WorkerSpecs;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.node.SwarmNode;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils.MethodFilter;

/**
 * Registers the Spring bean methods that are annotated as singletons, shards or jobs with the
 * swarm, and lets them run only while the beans are ready. It also keeps the JVM running for them.
 *
 * <p>The methods are found from the types of the beans, before any bean is created. A bean with
 * such methods can therefore inject the swarm, and a cluster member never joins before its methods
 * are registered.
 */
@Configuration(proxyBeanMethods = false)
@Lazy(false)
final class BeanWorkers
    implements SmartInitializingSingleton,
        SmartLifecycle,
        ApplicationListener<ContextClosedEvent>,
        DisposableBean {
  private static final Logger LOG = LoggerFactory.getLogger(Workers.class);

  /**
   * The Spring lifecycle phase of the application's singletons, shards and jobs. They start after
   * the connection pools and before the web server, and stop in the reverse order.
   */
  private static final int PHASE = DEFAULT_PHASE - 4096;

  /** Spring Boot's property, which an application sets to false in order to end by itself. */
  private static final String KEEP_ALIVE = "spring.main.keep-alive";

  private final ConfigurableApplicationContext context;
  private final ConfigurableListableBeanFactory beans;
  private final WorkerGate gate;
  private final WorkerProperties settings;
  private final KeepAlive keepAlive = new KeepAlive();
  private final CountDownLatch started = new CountDownLatch(1);
  private volatile @Nullable List<WorkerMethod> declared;
  private final AtomicBoolean ended = new AtomicBoolean();
  private volatile boolean running;
  private volatile boolean closing;

  BeanWorkers(ConfigurableApplicationContext context, WorkerGate gate) {
    this.gate = gate;
    this.settings = WorkerProperties.of(context.getEnvironment());
    this.context = context;
    this.beans = context.getBeanFactory();
  }

  @Bean
  static WorkerGate swarmWorkerGate(Environment environment) {
    return new WorkerGate(WorkerProperties.of(environment).runWorkers());
  }

  @Bean
  static BeanFactoryPostProcessor swarmTrainingRunRegistrar() {
    return TrainingRun::registerIfRequested;
  }

  @Bean
  @Lazy
  Workers annotatedWorkers(ObjectProvider<Consumer<Workers.Builder>> customizers) {
    Workers.Builder builder = Workers.builder();
    String version = context.getEnvironment().getProperty("spring.application.version", "");
    // Uses the application's version only if it contains a dot. That excludes commit ids, which
    // cannot be ordered.
    if (version.contains(".") && Declaration.isVersion(version)) {
      builder.version(version);
    }
    List<WorkerMethod> methods = methods();
    Map<String, WorkerMethod> taken = new HashMap<>();
    methods.forEach(method -> method.declare(builder, taken));
    customizers.orderedStream().forEach(customizer -> customizer.accept(builder));
    methods.forEach(method -> method.declareOptionalParameters(builder));
    declared = methods;
    return builder.build();
  }

  private List<WorkerMethod> methods() {
    List<WorkerMethod> methods = new ArrayList<>();
    forEachMethod(
        method -> !WorkerMethod.annotations(method).isEmpty(),
        (name, method) -> methods.add(new WorkerMethod(beans, started, name, method)));
    return methods;
  }

  /** Passes the matching methods of the application's beans to an action, with the bean's name. */
  private void forEachMethod(MethodFilter filter, BiConsumer<String, Method> action) {
    for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
      Class<?> type =
          ScopedProxyUtils.isScopedTarget(name)
              ? null
              : AutoProxyUtils.determineTargetClass(beans, name);
      if (type != null && mayHaveWorkers(type)) {
        select(ClassUtils.getUserClass(type), filter).stream()
            .sorted(Comparator.comparing(Method::toString))
            .forEach(method -> action.accept(name, method));
      }
    }
  }

  private static boolean mayHaveWorkers(Class<?> type) {
    return AnnotationUtils.isCandidateClass(type, WorkerMethod.ANNOTATIONS)
        && !type.getName().startsWith("org.springframework.");
  }

  private static List<Method> select(Class<?> type, MethodFilter filter) {
    try {
      return List.copyOf(MethodIntrospector.selectMethods(type, filter));
    } catch (IllegalStateException | LinkageError unresolvable) {
      // Skips a class whose methods cannot be inspected. This happens for a library's bean whose
      // methods refer to a missing optional dependency.
      return List.of();
    }
  }

  /**
   * Checks the {@code swarm4j} properties, and fails the start if an annotation such as
   * {@code @Singleton} or {@code @Job} would have no effect. This check runs now because the actual
   * classes of the beans are known only after they have been created.
   */
  @Override
  public void afterSingletonsInstantiated() {
    PropertyCheck properties = new PropertyCheck(context.getEnvironment());
    properties.reject();
    properties.warn();
    beans.getBeanProvider(ObservationRegistry.class).ifUnique(gate::observeWith);
    forEachMethod(method -> method.getAnnotations().length > 0, WorkerWarnings::checkImport);
    List<WorkerMethod> methods = methods();
    if (!methods.isEmpty() || lazySwarmHasWorkers()) {
      // This starts the swarm even if beans are initialized lazily.
      beans.getBeansOfType(Swarm.class);
    }
    List<WorkerMethod> known = declared;
    for (WorkerMethod method : methods) {
      method.require(
          known != null,
          "the application creates its own swarm, which does not declare this worker; inject the"
              + " bean of type Workers there, and pass it to the builder's declare method");
      method.require(
          known != null && known.stream().anyMatch(method::isSameAs),
          "the bean's declared type does not have this method; let its @Bean method return the"
              + " class that declares the method");
      method.checkProxy();
      method.warn();
    }
  }

  /** Checks whether the swarm has not been created yet, although beans declare workers for it. */
  private boolean lazySwarmHasWorkers() {
    if (Stream.of(beans.getBeanNamesForType(Swarm.class, false, false))
        .allMatch(beans::containsSingleton)) {
      return false;
    }
    // The gate also knows the workers that it has switched off. Their member must start to vote.
    List<Workers> all = beans.getBeanProvider(Workers.class).stream().toList();
    return !gate.specs().isEmpty() || all.stream().anyMatch(each -> !each.specs().isEmpty());
  }

  /** Returns whether the application has started far enough for its workers to run. */
  boolean hasStarted() {
    return gate.isOpen();
  }

  @Override
  public void start() {
    running = true;
    boolean first = started.getCount() > 0;
    if (first && beans instanceof DefaultSingletonBeanRegistry singletons) {
      // Registers a callback that stops the workers if the application's start fails after this
      // point. In that case Spring publishes no close event, and only destroys the beans in reverse
      // order of registration. This callback is registered last, so it runs before any bean is
      // destroyed.
      singletons.registerDisposableBean(getClass().getName() + ".workers", this::endWorkers);
    }
    started.countDown();
    if (first) {
      startWorkers();
    }
    if (mustKeepRunning()) {
      keepAlive.start();
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private void startWorkers() {
    List<String> automatic =
        gate.specs().stream().filter(WorkerSpecs::startsByItself).map(ServiceSpec::name).toList();
    if (!settings.runWorkers()) {
      LOG.info("this copy runs no workers, because swarm4j.run-workers is false");
    } else if (settings.awaitReady() == null) {
      WorkerWarnings.checkStartOrder(beans, automatic, this);
    } else if (settings.awaitReady()) {
      LOG.info("the workers {} wait for the ApplicationReadyEvent", automatic);
      context.addApplicationListener(event -> {
        if (event instanceof ApplicationReadyEvent ready
            && ready.getApplicationContext() == context) {
          gate.open();
        }
      });
      return;
    }
    gate.open();
  }

  /**
   * Returns whether work can arrive after the application's main method has returned. Outside a
   * cluster, only the application itself can call a job, so jobs alone do not count. A member whose
   * workers are switched off keeps running, because it still votes.
   */
  private boolean mustKeepRunning() {
    List<ServiceSpec> workers = gate.specs();
    boolean calledByOthers = !workers.isEmpty() && hasMember(beans);
    return (calledByOthers
            || (settings.runWorkers() && workers.stream().anyMatch(WorkerSpecs::startsByItself)))
        && !"false".equalsIgnoreCase(context.getEnvironment().getProperty(KEEP_ALIVE));
  }

  @Override
  public void destroy() {
    keepAlive.close();
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  public void onApplicationEvent(ContextClosedEvent event) {
    closing |= event.getApplicationContext() == context;
    // Stops the application's singletons and jobs if the Spring context is closed after it was
    // stopped or paused. Normally stop() does this, but Spring does not call stop() a second time.
    if (closing && !running) {
      endWorkers();
    }
  }

  /**
   * Stops the application's singletons, shards and jobs if the Spring context is closing, so that
   * they end before any bean is destroyed. A context that is only stopped or paused keeps its swarm
   * running.
   */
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

  /**
   * Checks whether the application has a {@code SwarmNode} bean, which makes it a member of a
   * cluster.
   */
  static boolean hasMember(ListableBeanFactory beans) {
    return ClassUtils.isPresent("io.swarm4j.node.SwarmNode", BeanWorkers.class.getClassLoader())
        && Members.exist(beans);
  }

  /**
   * Checks whether the application has declared any singletons, shards or jobs, through annotations
   * or through {@link Workers} beans.
   */
  boolean hasWorkers() {
    return declared != null
        && beans.getBeanProvider(Workers.class).stream().anyMatch(all -> !all.specs().isEmpty());
  }

  /**
   * Isolates the references to {@code SwarmNode}, so that the class is loaded only if the optional
   * artifact {@code swarm-node} is present.
   */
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
