package io.swarm4j.agent.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.Container;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.time.VirtualTime;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PortWatchTest {
  private final VirtualTime time = new VirtualTime(1);
  private final List<Integer> open = new ArrayList<>();
  private final Map<Instant, Integer> probesAt = new HashMap<>();

  private PortWatch watch(String declared, String published) {
    Container container =
        (Container)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Container.class},
                (proxy, method, args) ->
                    method.getName().equals("awaitedPorts")
                        ? ports(declared)
                        : probe((Integer) args[0]));
    PortSpec[] ports =
        ports(published).stream()
            .map(port -> PortSpec.ingress(port, port))
            .toArray(PortSpec[]::new);
    ServiceSpec spec = ServiceSpec.of("web", "web").withEndpoint(EndpointSpec.publish(ports));
    return new PortWatch(time.newLoop("agent"), container, spec, () -> {});
  }

  private static List<Integer> ports(String text) {
    return text == null ? List.of() : Stream.of(text.split(" ")).map(Integer::valueOf).toList();
  }

  private CompletableFuture<Boolean> probe(int port) {
    probesAt.merge(time.now(), 1, Integer::sum);
    return CompletableFuture.completedFuture(open.contains(port));
  }

  @ParameterizedTest
  @CsvSource({
    "80,          ,     ,   80",
    "80,          ,   80,     ",
    "80 5005,     ,     ,   80",
    "5005 8080,   , 8080,     ",
    "5005 8080, 8080,   , 8080",
    "5005 8080, 8080, 5005, 8080",
    "5005 8080, 8080, 8080,   ",
    "80 443, 80 443,  80,  443"
  })
  void onlyPublishedPortsAndAFirstOneAreAwaitedForEver(
      String declared, String published, String listening, Integer awaited) {
    open.addAll(ports(listening));
    PortWatch watch = watch(declared, published);

    time.advance(Duration.ofMinutes(10));

    assertThat(watch.awaited()).isEqualTo(awaited);
  }

  @Test
  void aSecondExposedPortHasAMomentToOpen() {
    PortWatch watch = watch("80 81", null);
    time.advance(Duration.ofMinutes(1));
    open.add(80);
    time.advance(Duration.ofSeconds(2));
    assertThat(watch.awaited()).isEqualTo(81);

    open.add(81);
    time.advance(Duration.ofMillis(1200));

    assertThat(watch.awaited()).isNull();
  }

  @Test
  void aRangeIsProbedAFewPortsAtATimeAndAnyOfThemIsFound() {
    PortWatch watch =
        watch(
            IntStream.range(1000, 1200)
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(" ")),
            null);
    time.advance(Duration.ofMinutes(1));
    assertThat(watch.awaited()).isEqualTo(1000);

    open.add(1199);
    time.advance(Duration.ofMinutes(1));

    assertThat(watch.awaited()).isNull();
    assertThat(probesAt.values()).isNotEmpty().allMatch(count -> count <= 16);
  }
}
