package io.swarm4j.spring;

import io.swarm4j.Call;
import io.swarm4j.Lease;
import io.swarm4j.Shard;
import io.swarm4j.Workers;
import io.swarm4j.agent.internal.CodeAdapter;
import io.swarm4j.internal.admission.CronCalendar;
import io.swarm4j.internal.workers.WorkerSpecs;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.time.RealTime;
import java.lang.annotation.Annotation;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanInitializationException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Adapts an annotated bean method so that the swarm can run it as a singleton, shard or job. The
 * method is invoked through the bean's proxy, so that transactions and other advice apply.
 */
final class WorkerMethod implements Workers.Function, CodeAdapter {
  static final List<Class<? extends Annotation>> ANNOTATIONS =
      List.of(Singleton.class, Sharded.class, Cron.class, Job.class);

  private static final long POLL_MILLIS = 50;

  private final ConfigurableListableBeanFactory beans;
  private final CountDownLatch started;
  private final String bean;
  private final Method method;
  private final Annotation annotation;
  private final ResolvableType result;
  private final List<JobArgument> arguments = new ArrayList<>();
  private final List<String> parameters;
  private final @Nullable KotlinDefaults defaults;

  /**
   * Validates a bean method that is annotated as a singleton, shard or job.
   *
   * @param started a latch that opens when the application's beans are ready
   * @throws BeanInitializationException if the method is not suitable for its annotation
   */
  WorkerMethod(
      ConfigurableListableBeanFactory beans, CountDownLatch started, String bean, Method method) {
    this.beans = beans;
    this.started = started;
    this.bean = bean;
    this.method = method;
    List<Annotation> all = annotations(method);
    this.annotation = all.getFirst();
    require(
        all.size() == 1,
        "a method can be only one kind of worker; remove all but one of its worker annotations");
    require(!Modifier.isStatic(method.getModifiers()), "the method must not be static");
    require(
        !AnnotatedElementUtils.hasAnnotation(method, Async.class)
            && !AnnotatedElementUtils.hasAnnotation(method.getDeclaringClass(), Async.class),
        "with @Async the method's work would outlive its lease; remove @Async, because a worker"
            + " already runs on its own thread");
    require(
        !AnnotatedElementUtils.hasAnnotation(method, Scheduled.class),
        "with @Scheduled the method would run on every member; remove @Scheduled, and use @Cron"
            + " alone");
    require(
        !KotlinDetector.isSuspendingFunction(method),
        "a suspend function would return before its work is done; remove suspend, and wrap the"
            + " function's body in runBlocking");
    ResolvableType owner = beanType().as(method.getDeclaringClass());
    Class<?> returned = method.getReturnType();
    this.result = ResolvableType.forType(method.getGenericReturnType(), owner);
    require(
        returned == void.class
            || (annotation instanceof Job
                && (JobValues.canWrite(returned) || JobValues.canWrite(result.toClass()))),
        "the method returns "
            + returned.getSimpleName()
            + "; declare it void and return only when the work is done (a @Job may also return a"
            + " value that Spring converts to a string)");
    this.parameters = parameters(owner);
    this.defaults = arguments.isEmpty() ? null : KotlinDefaults.of(method);
  }

  /** Returns the bean's class, with the type arguments that its {@code @Bean} method declares. */
  private ResolvableType beanType() {
    Class<?> type =
        Objects.requireNonNullElse(
            AutoProxyUtils.determineTargetClass(beans, bean), method.getDeclaringClass());
    ResolvableType declared =
        beans.containsBeanDefinition(bean)
            ? beans.getMergedBeanDefinition(bean).getResolvableType()
            : ResolvableType.NONE;
    return declared.hasGenerics() && declared.toClass() == ClassUtils.getUserClass(type)
        ? declared
        : ResolvableType.forClass(type);
  }

  /**
   * Returns the annotations that declare a method as a singleton, shard or job, including those
   * that are present as meta-annotations.
   */
  static List<Annotation> annotations(Method method) {
    return ANNOTATIONS.stream()
        .<Annotation>flatMap(
            type -> Stream.ofNullable(AnnotatedElementUtils.findMergedAnnotation(method, type)))
        .toList();
  }

  private List<String> parameters(ResolvableType owner) {
    Class<?> lease =
        annotation instanceof Singleton
            ? Lease.class
            : annotation instanceof Sharded ? Shard.class : Call.class;
    String[] names = new DefaultParameterNameDiscoverer().getParameterNames(method);
    Class<?>[] types = method.getParameterTypes();
    List<String> own = new ArrayList<>();
    for (int i = 0; i < types.length; i++) {
      boolean isLease = Lease.class.isAssignableFrom(types[i]);
      JobArgument argument = new JobArgument(method, i, owner);
      require(
          isLease
              ? types[i].isAssignableFrom(lease)
              : annotation instanceof Job
                  && (argument.isConvertible()
                      || JobValues.canRead(TypeDescriptor.valueOf(types[i]))),
          "the method takes a "
              + types[i].getSimpleName()
              + ", but it can take only a "
              + lease.getSimpleName()
              + (annotation instanceof Job ? " and types that Spring converts from a string" : ""));
      if (!isLease) {
        arguments.add(argument);
        own.add(names == null ? "" : names[i]);
      }
    }
    if (annotation instanceof Job job && job.parameters().length > 0) {
      require(
          job.parameters().length >= own.size(),
          "the method has "
              + own.size()
              + " arguments, but @Job(parameters) names only "
              + Arrays.toString(job.parameters()));
      return List.of(job.parameters());
    }
    require(
        !own.contains(""),
        "the names of the method's arguments are unknown; compile with -parameters, or list them in"
            + " the annotation");
    return own;
  }

  /**
   * Registers this method with the builder as a singleton, sharded worker, scheduled job or job,
   * according to its annotation.
   *
   * @param taken the methods that were declared before, by the lower-case names of their workers
   */
  void declare(Workers.Builder builder, Map<String, WorkerMethod> taken) {
    try {
      if (annotation instanceof Singleton singleton) {
        builder.singleton(claim(singleton.name(), taken), new AsCode<>());
      } else if (annotation instanceof Sharded sharded) {
        builder.sharded(claim(sharded.name(), taken), count(sharded), new AsCode<>());
      } else if (annotation instanceof Job job) {
        builder.job(claim(job.name(), taken), parameters, this);
      } else if (annotation instanceof Cron cron && !resolve(cron.value()).equals("-")) {
        String zone = resolve(cron.zone());
        builder.scheduled(
            claim(cron.name(), taken),
            resolve(cron.value()),
            zone(zone.isEmpty() ? "UTC" : zone),
            new AsCode<>());
        if (zone.isEmpty()) {
          requireSameInLocalZone(JobSchedule.of(resolve(cron.value())));
        }
        if (cron.skipMissedRuns()) {
          builder.skipMissedRuns(name(cron.name()));
        }
        if (cron.skipOverlappingRuns()) {
          builder.skipOverlappingRuns(name(cron.name()));
        }
      }
    } catch (InvalidSpecException | DateTimeException | IllegalArgumentException wrong) {
      throw new BeanInitializationException(this + ": " + wrong.getMessage(), wrong);
    }
  }

  /** Lets callers omit each optional argument to which no customizer has given a default. */
  void declareOptionalParameters(Workers.Builder builder) {
    for (int i = 0; i < arguments.size(); i++) {
      String parameter = parameters.get(i);
      if (annotation instanceof Job job && arguments.get(i).isOptional()) {
        builder.customize(
            name(job.name()),
            spec ->
                spec.effectiveJob().required().contains(parameter)
                    ? WorkerSpecs.withDefault(spec, parameter, JobVariables.ABSENT)
                    : spec);
      }
    }
  }

  /**
   * Warns of a name, an argument or a result that the start accepts, but that can do harm later.
   */
  void warn() {
    if ("".equals(AnnotationUtils.getValue(annotation, "name"))) {
      WorkerWarnings.checkMangledName(toString(), method);
    }
    for (int i = 0; i < arguments.size(); i++) {
      WorkerWarnings.checkArgument(toString(), parameters.get(i), arguments.get(i));
    }
    if (method.getReturnType() != void.class) {
      WorkerWarnings.checkResult(toString(), result);
    }
  }

  private static ZoneId zone(String id) {
    try {
      return ZoneId.of(id);
    } catch (DateTimeException unknown) {
      throw new DateTimeException(
          unknown.getMessage() + "; write a zone such as UTC or Europe/Berlin", unknown);
    }
  }

  /** Refuses a schedule without a zone that is due at other times than with {@code @Scheduled}. */
  private static void requireSameInLocalZone(JobSchedule schedule) {
    ZoneId local = ZoneId.systemDefault();
    Instant year =
        new RealTime()
            .now()
            .atZone(ZoneOffset.UTC)
            .toLocalDate()
            .withDayOfYear(1)
            .atStartOfDay()
            .toInstant(ZoneOffset.UTC);
    // An interval does not depend on the zone.
    for (int hour = 0; hour < 7 * 24 && !schedule.cron().startsWith("@"); hour++) {
      for (Instant week : List.of(year, year.plus(Duration.ofDays(182)))) {
        Instant at = week.plus(Duration.ofHours(hour));
        int offset = local.getRules().getOffset(at).getTotalSeconds();
        Instant shifted = CronCalendar.INSTANCE.next(schedule, at.plusSeconds(offset));
        if (shifted != null
            && !shifted.minusSeconds(offset).equals(CronCalendar.INSTANCE.next(schedule, at))) {
          throw new IllegalArgumentException(
              "the schedule '"
                  + schedule.cron()
                  + "' has no zone, and this JVM is not in UTC; set zone = \""
                  + local
                  + "\" for the times of @Scheduled, or zone = \"UTC\"");
        }
      }
    }
  }

  private String claim(String given, Map<String, WorkerMethod> taken) {
    String name = name(given);
    WorkerMethod other = taken.putIfAbsent(name.toLowerCase(Locale.ROOT), this);
    require(
        other == null,
        "the name '"
            + name
            + "' is also that of "
            + other
            + "; set the attribute name of one annotation to a name that no other worker has");
    return name;
  }

  private String name(String given) {
    return given.isEmpty() ? method.getName() : resolve(given);
  }

  private int count(Sharded sharded) {
    if (sharded.countString().isEmpty()) {
      return sharded.value();
    }
    require(
        sharded.value() == 0,
        "the annotation has both a value and a countString; remove one of them");
    String text = resolve(sharded.countString());
    require(text.matches("\\d{1,9}"), "countString is '" + text + "'; give a number of shards");
    return Integer.parseInt(text);
  }

  private String resolve(String text) {
    return Objects.requireNonNullElse(beans.resolveEmbeddedValue(text), "").trim();
  }

  /**
   * Throws an exception if the bean is wrapped in a Spring proxy through which the annotated method
   * cannot be called. If the bean has not been created yet, the check is deferred until the method
   * is invoked.
   */
  void checkProxy() {
    if (beans.containsSingleton(bean)) {
      invocable(beans.getBean(bean));
    }
  }

  private Method invocable(Object target) {
    int modifiers = method.getModifiers();
    require(
        !AopUtils.isCglibProxy(target)
            || !(Modifier.isFinal(modifiers) || Modifier.isPrivate(modifiers)),
        "the bean is a proxy, which cannot delegate a private or final method; remove that"
            + " modifier");
    try {
      Method found = AopUtils.selectInvocableMethod(method, target.getClass());
      ReflectionUtils.makeAccessible(found);
      return found;
    } catch (IllegalStateException hidden) {
      throw new BeanInitializationException(
          this + ": the bean's proxy lacks the method; add it to an interface, or proxy the class",
          hidden);
    }
  }

  @Override
  public @Nullable String apply(Call call) throws Exception {
    Object value = invoke(call);
    try {
      return JobValues.write(value, result);
    } catch (ConversionException unconvertible) {
      if (!JobVariables.isCall(call.task().env())) {
        LoggerFactory.getLogger(Workers.class)
            .warn(
                "worker {} has completed, but its result is dropped",
                call.task().name(),
                unconvertible);
        return null;
      }
      throw new IllegalStateException(
          "the method has done its work, but its result of type "
              + result
              + " cannot be converted to a string; return a String instead",
          unconvertible);
    }
  }

  private @Nullable Object invoke(Lease lease) throws Exception {
    while (!started.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
      if (!lease.isHeld()) {
        return null;
      }
    }
    Thread.currentThread().setContextClassLoader(beans.getBeanClassLoader());
    @Nullable Object[] values = new Object[method.getParameterCount()];
    Arrays.fill(values, lease);
    BitSet omitted = new BitSet();
    for (int i = 0; i < arguments.size(); i++) {
      JobArgument argument = arguments.get(i);
      String text = ((Call) lease).parameter(parameters.get(i));
      boolean absent = text.equals(JobVariables.ABSENT);
      omitted.set(argument.index(), absent);
      values[argument.index()] =
          absent ? argument.absent() : argument.read(parameters.get(i), text);
    }
    Object target = SynchronousProxies.of(beans.getBean(bean), method);
    Method invocable = invocable(target);
    try {
      return defaults == null || omitted.isEmpty()
          ? invocable.invoke(target, values)
          : defaults.invoke(target, values, omitted);
    } catch (InvocationTargetException failed) {
      ReflectionUtils.rethrowException(failed.getTargetException());
      throw failed;
    }
  }

  @Override
  public Class<?> origin() {
    return method.getDeclaringClass();
  }

  /**
   * Checks whether both objects represent the same method of the same bean, even if one was found
   * on an interface and the other on the implementing class.
   */
  boolean isSameAs(WorkerMethod other) {
    return bean.equals(other.bean)
        && method.getName().equals(other.method.getName())
        && Arrays.equals(method.getParameterTypes(), other.method.getParameterTypes())
        && annotation.equals(other.annotation);
  }

  void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new BeanInitializationException(this + ": " + otherwise);
    }
  }

  @Override
  public String toString() {
    return "@"
        + annotation.annotationType().getSimpleName()
        + " "
        + method.getDeclaringClass().getSimpleName()
        + "."
        + method.getName()
        + " of bean '"
        + bean
        + "'";
  }

  private final class AsCode<L extends Lease> implements Workers.Code<L>, CodeAdapter {
    @Override
    public void run(L lease) throws Exception {
      invoke(lease);
    }

    @Override
    public Class<?> origin() {
      return WorkerMethod.this.origin();
    }
  }
}
