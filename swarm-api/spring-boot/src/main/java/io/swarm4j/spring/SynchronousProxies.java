package io.swarm4j.spring;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.Pointcuts;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;

/**
 * Keeps a worker's method on the worker's thread. {@code @Async} on a bean's class also applies to
 * the methods that the bean inherits, whose work would then outlive their leases.
 */
final class SynchronousProxies {
  private SynchronousProxies() {}

  /**
   * Returns a proxy with all advice of the bean except that of {@code @Async}, or the bean itself
   * if the method is not asynchronous.
   */
  @SuppressWarnings("ReferenceEquality") // An unchanged target is the same instance.
  static Object of(Object bean, Method method) {
    if (!(bean instanceof Advised proxy)) {
      return bean;
    }
    Object inner = AopProxyUtils.getSingletonTarget(bean);
    Object target = inner == null ? null : of(inner, method);
    Class<?> type = AopUtils.getTargetClass(bean);
    List<Advisor> kept =
        Arrays.stream(proxy.getAdvisors())
            .filter(each -> !makesAsynchronous(each, method, type))
            .toList();
    if (target == inner && kept.size() == proxy.getAdvisorCount()) {
      return bean;
    }
    ProxyFactory copy = new ProxyFactory(proxy.getProxiedInterfaces());
    copy.setTargetSource(proxy.getTargetSource());
    if (target != null) {
      copy.setTarget(target);
    }
    copy.setProxyTargetClass(proxy.isProxyTargetClass());
    copy.setExposeProxy(proxy.isExposeProxy());
    copy.addAdvisors(kept);
    return copy.getProxy(bean.getClass().getClassLoader());
  }

  private static boolean makesAsynchronous(Advisor advisor, Method method, Class<?> type) {
    return advisor instanceof AsyncAnnotationAdvisor async
        && Pointcuts.matches(async.getPointcut(), method, type);
  }
}
