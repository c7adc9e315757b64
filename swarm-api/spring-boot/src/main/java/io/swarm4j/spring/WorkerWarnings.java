package io.swarm4j.spring;

import io.swarm4j.Lease;
import io.swarm4j.Workers;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanInitializationException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;

/** Warns of declarations that are valid, but probably do not do what their author expects. */
final class WorkerWarnings {
  private static final Logger LOG = LoggerFactory.getLogger(Workers.class);

  private WorkerWarnings() {}

  /**
   * Reports a method that looks like a worker, but has another library's {@code @Singleton}.
   *
   * @throws BeanInitializationException if the method takes a lease, and so is certainly meant as a
   *     worker
   */
  static void checkImport(String bean, Method method) {
    boolean takesLease =
        Stream.of(method.getParameterTypes()).anyMatch(Lease.class::isAssignableFrom);
    if (method.getReturnType() != void.class && !takesLease) {
      return;
    }
    for (var annotation : method.getAnnotations()) {
      Class<?> type = annotation.annotationType();
      if (type.getSimpleName().equals("Singleton") && WorkerMethod.annotations(method).isEmpty()) {
        String text =
            String.format(
                Locale.ROOT,
                "%s.%s of bean '%s' never runs, because its annotation is %s; import %s instead",
                method.getDeclaringClass().getSimpleName(),
                method.getName(),
                bean,
                type.getName(),
                Singleton.class.getName());
        if (takesLease) {
          throw new BeanInitializationException(text);
        }
        LOG.warn("{}", text);
      }
    }
  }

  /** Warns if a worker is named after a Kotlin function to whose name the compiler adds a hash. */
  static void checkMangledName(String worker, Method method) {
    if (KotlinDetector.isKotlinType(method.getDeclaringClass())
        && method.getName().matches(".+-[\\w-]{7}")) {
      LOG.warn(
          "{} is the worker '{}', because Kotlin adds a hash to the name of a function with a value"
              + " class; set name = \"{}\" in the annotation, or a change of the signature will rename the worker",
          worker,
          method.getName(),
          method.getName());
    }
  }

  /** Warns of an argument such as a list whose elements cannot be converted. */
  static void checkArgument(String worker, String name, JobArgument argument) {
    if (!argument.isConvertible()) {
      LOG.warn(
          "{} has the argument '{}' of type {}, which Spring cannot convert from a string, so its"
              + " calls will fail; take a String, and parse it in the method",
          worker,
          name,
          argument.typeName());
    }
  }

  /** Warns of a result that cannot be converted to a string and back without loss. */
  static void checkResult(String worker, ResolvableType result) {
    String loss = JobValues.lossOf(result);
    if (!loss.isEmpty()) {
      LOG.warn(
          "{} returns {}, but {}; return a String in a format of your own, such as JSON",
          worker,
          result,
          loss);
    }
  }

  /** Warns if the application has beans that start after the workers' lifecycle phase. */
  static void checkStartOrder(
      ConfigurableListableBeanFactory beans, List<String> workers, SmartLifecycle own) {
    Set<String> later = new TreeSet<>();
    later.addAll(List.of(beans.getBeanNamesForType(ApplicationRunner.class, false, false)));
    later.addAll(List.of(beans.getBeanNamesForType(CommandLineRunner.class, false, false)));
    for (String name : beans.getBeanNamesForType(SmartLifecycle.class, false, false)) {
      if (beans.getSingleton(name) instanceof SmartLifecycle bean
          && bean.getPhase() > own.getPhase()
          && bean.isAutoStartup()
          && !bean.getClass().getName().startsWith("org.springframework.")) {
        later.add(name);
      }
    }
    if (!workers.isEmpty() && !later.isEmpty()) {
      LOG.warn(
          "the workers {} start before the beans {} have run; set swarm4j.await-ready=true to let"
              + " the workers wait, or false to keep this order",
          workers,
          later);
    }
  }
}
