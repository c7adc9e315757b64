package io.swarm4j.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Call;
import io.swarm4j.Lease;
import io.swarm4j.Shard;
import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.Service;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.MethodBeforeAdvice;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.autoproxy.BeanNameAutoProxyCreator;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.env.MapPropertySource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

@Timeout(120)
class BeanWorkersTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private static AnnotationConfigApplicationContext context(Class<?> application) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    context.setAllowCircularReferences(false); // This is Spring Boot's default.
    Map<String, Object> properties =
        Map.of("shards", "2", "never", "-", "spring.application.version", "1.4.0-SNAPSHOT");
    context
        .getEnvironment()
        .getPropertySources()
        .addFirst(new MapPropertySource("test", properties));
    context.registerBean("shop", application);
    context.register(SwarmAutoConfiguration.class);
    return context;
  }

  static class Shop implements DisposableBean {
    final BlockingQueue<String> billed = new LinkedBlockingQueue<>();
    final BlockingQueue<String> shards = new LinkedBlockingQueue<>();
    final CompletableFuture<Call> reported = new CompletableFuture<>();

    Shop(Swarm swarm) {}

    @Singleton
    void billing(Lease lease) throws InterruptedException {
      billed.add("begins");
      lease.awaitEnd();
      billed.add("ends");
    }

    @Sharded(countString = "${shards}", name = "orders")
    void consume(Shard shard) throws InterruptedException {
      shards.add(shard.index() + "/" + shard.count());
      shard.awaitEnd();
    }

    @Cron("* * * * * *")
    void report(Call call) {
      reported.complete(call);
    }

    @Cron("${never}")
    void cleanUp() {}

    @Job(parameters = {"a", "b"})
    long add(int a, Call call, long b) {
      return a + b;
    }

    @Override
    public void destroy() {
      billed.add("destroyed");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void methodsOfABeanThatUsesTheSwarmAreWorkersWhileTheBeanLives(boolean lazy) throws Exception {
    Shop shop;
    try (AnnotationConfigApplicationContext context = context(Shop.class)) {
      if (lazy) {
        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
      }
      context.refresh();
      shop = context.getBean(Shop.class);
      Swarm swarm = context.getBean(Swarm.class);

      assertThat(swarm.services().list())
          .extracting(Service::name)
          .containsExactly("add", "billing", "orders", "report");
      assertThat(swarm.services().get("add").spec().labels())
          .containsEntry("swarm4j.worker.version", "1.4.0-SNAPSHOT");
      assertThat(swarm.jobs().call("add", Map.of("a", "40", "b", "2"), LIMIT)).isEqualTo("42");
      assertThat(List.of(shop.shards.take(), shop.shards.take())).containsOnly("0/2", "1/2");
      assertThat(shop.reported.join().due()).isPresent();
      assertThat(shop.billed.take()).isEqualTo("begins");
    }
    assertThat(shop.billed).containsExactly("ends", "destroyed");
  }

  interface Greeter {
    String greet();
  }

  static class Greetings implements Greeter {
    @Job
    @Override
    public String greet() {
      return "hello";
    }
  }

  private static AnnotationConfigApplicationContext proxied(Class<?> bean, boolean ofClass) {
    AnnotationConfigApplicationContext context = context(bean);
    MethodInterceptor advice = call -> call.proceed() + ", advised";
    context.registerBean("advice", MethodInterceptor.class, () -> advice);
    BeanNameAutoProxyCreator proxies = new BeanNameAutoProxyCreator();
    proxies.setBeanNames("shop");
    proxies.setInterceptorNames("advice");
    proxies.setProxyTargetClass(ofClass);
    context.registerBean(BeanNameAutoProxyCreator.class, () -> proxies);
    return context;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theAdviceOfAProxyApplies(boolean ofClass) {
    try (AnnotationConfigApplicationContext context = proxied(Greetings.class, ofClass)) {
      context.refresh();

      assertThat(context.getBean(Swarm.class).jobs().call("greet", Map.of(), LIMIT))
          .isEqualTo("hello, advised");
    }
  }

  static class Hidden extends Greetings {
    @Singleton
    public final void billing() {}
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMethodThatAProxyHidesIsRefused(boolean ofClass) {
    assertThatThrownBy(proxied(Hidden.class, ofClass)::refresh)
        .hasMessageContaining("@Singleton Hidden.billing of bean 'shop'")
        .hasMessageContaining(ofClass ? "private or final" : "add it to an interface");
  }

  static class Customized extends Greetings {
    @Bean
    Consumer<Workers.Builder> grace() {
      return workers -> workers.customize("greet", spec -> spec.withStopGrace(LIMIT));
    }

    @Bean
    Workers more() {
      return Workers.builder().singleton("billing", Lease::awaitEnd).build();
    }
  }

  @Test
  void beansCustomizeWorkersAndDeclareMore() {
    try (AnnotationConfigApplicationContext context = context(Customized.class)) {
      context.refresh();

      assertThat(context.getBean(Swarm.class).services().list())
          .extracting(service -> service.spec().task().container().stopGracePeriod())
          .containsExactly(null, LIMIT);
    }
  }

  static class WrongArgument {
    @Singleton
    void billing(Shard shard) {}
  }

  static class NoCount {
    @Sharded
    void consume(Shard shard) {}
  }

  static class WrongCron {
    @Cron("0 0 25 * * *")
    void report() {}
  }

  static class Skipping {
    @Cron(value = "@daily", skipMissedRuns = true, skipOverlappingRuns = true)
    void report() {}
  }

  @Test
  void aScheduleCanSkipMissedAndOverlappingRuns() {
    try (AnnotationConfigApplicationContext context = context(Skipping.class)) {
      context.refresh();

      assertThat(context.getBean(Workers.class).specs().get(0).job().schedule())
          .isEqualTo(
              new JobSchedule(
                  "@daily", "UTC", JobSchedule.MissedRuns.SKIP, JobSchedule.Concurrency.FORBID));
    }
  }

  static class WrongZone {
    @Cron(value = "@daily", zone = "Mars")
    void report() {}
  }

  abstract static class Sender {
    @Job
    public void send() {
      throw new IllegalStateException("the mail server is down");
    }
  }

  @Async
  static class Mailer extends Sender {}

  @EnableAsync
  static class AsyncEnabled {}

  @Test
  void anInheritedJobOfAnAsyncBeanRunsInsideItsLeaseWithItsOtherAdvice() {
    try (AnnotationConfigApplicationContext context = context(Mailer.class)) {
      context.register(AsyncEnabled.class);
      context.refresh();
      BlockingQueue<String> advised = new LinkedBlockingQueue<>();
      ((Advised) context.getBean("shop"))
          .addAdvice(
              (MethodBeforeAdvice) (method, arguments, target) -> advised.add(method.getName()));

      assertThatThrownBy(() -> context.getBean(Swarm.class).jobs().call("send", Map.of(), LIMIT))
          .hasMessageContaining("the mail server is down");
      assertThat(advised).contains("send");
    }
  }

  static class Asynchronous {
    @Async
    @Singleton
    void billing() {}
  }

  static class ReturnsEarly {
    @Singleton
    CompletableFuture<Void> billing() {
      return new CompletableFuture<>();
    }
  }

  static class SameName extends Greetings {
    @Singleton(name = "greet")
    void billing() {}
  }

  static class BehindAnInterface {
    @Bean
    Greeter greeter(Swarm swarm) {
      return new Greetings();
    }
  }

  static class OwnSwarm extends Greetings {
    @Bean
    Swarm own() {
      return Swarm.builder().network(false).start();
    }
  }

  static Stream<Arguments> mistakes() {
    return Stream.of(
        Arguments.of(WrongArgument.class, "the method takes a Shard, but it can take only a Lease"),
        Arguments.of(NoCount.class, "consume.count: '0'"),
        Arguments.of(WrongCron.class, "for the hour, not '25'"),
        Arguments.of(WrongZone.class, "Mars"),
        Arguments.of(Asynchronous.class, "would outlive its lease"),
        Arguments.of(ReturnsEarly.class, "the method returns CompletableFuture"),
        Arguments.of(SameName.class, "a name that no other worker has"),
        Arguments.of(BehindAnInterface.class, "let its @Bean method return the class"),
        Arguments.of(OwnSwarm.class, "pass it to the builder's declare"));
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void aMistakeStopsTheStartAndNamesTheMethod(Class<?> application, String hint) {
    assertThatThrownBy(context(application)::refresh)
        .hasMessageContaining(" of bean '")
        .hasMessageContaining(hint);
  }

  @Test
  void workersOfAStoppedContextEndBeforeTheirBeanIsDestroyed() throws InterruptedException {
    Shop shop;
    try (AnnotationConfigApplicationContext context = context(Shop.class)) {
      context.refresh();
      shop = context.getBean(Shop.class);
      assertThat(shop.billed.take()).isEqualTo("begins");
      context.stop();
    }
    assertThat(shop.billed).containsExactly("ends", "destroyed");
  }

  @Test
  void workersEndBeforeTheirBeanIsDestroyedIfTheStartFailsLate() {
    AnnotationConfigApplicationContext context = context(Shop.class);
    CompletableFuture<Shop> shop = new CompletableFuture<>();
    context.addApplicationListener(event -> {
      if (event instanceof ContextRefreshedEvent) {
        shop.complete(context.getBean(Shop.class));
        assertThatCode(shop.join().billed::take).doesNotThrowAnyException();
        throw new IllegalStateException("the port is in use");
      }
    });

    assertThatThrownBy(context::refresh).hasMessage("the port is in use");
    assertThat(shop.join().billed).containsExactly("ends", "destroyed");
  }
}
