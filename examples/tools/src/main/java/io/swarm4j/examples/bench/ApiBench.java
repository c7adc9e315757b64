package io.swarm4j.examples.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.Swarm;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.engine.internal.json.Digests;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.sim.SimulatedRuntime;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Benchmarks the Engine API on a large swarm. It measures the response times that a local client
 * sees with 1,000 services and 10,000 tasks, and the delivery of an event to 1,000 listeners.
 */
final class ApiBench {
  private static final int SERVICES = 1_000;
  private static final int TASKS_EACH = 9;
  private static final int LARGE = 1_000;
  private static final int LISTENERS = 1_000;
  private static final int WARM_UP = 30;
  private static final int REQUESTS = 20;

  private final EngineApi api;
  private final Extent extent;
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private ApiBench(EngineApi api, Extent extent) {
    this.api = api;
    this.extent = extent;
  }

  static List<Measurement> run(Extent extent) {
    int samples = extent.samples();
    try (Swarm swarm =
            Swarm.builder()
                .name("bench")
                .managers(1)
                .workers(9)
                .network(false)
                .runtime((node, time, loop) -> SimulatedRuntime.instant(loop, time.newChance()))
                .start();
        EngineApi api =
            EngineApi.of(swarm, "m1")
                .openTcp(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .start()) {
      fill(swarm, extent);
      return new ApiBench(api, extent).measure(swarm, samples);
    }
  }

  private static void fill(Swarm swarm, Extent extent) {
    int services = extent.of(SERVICES, 10);
    int large = extent.of(LARGE, 10);
    for (int i = 0; i < services - 1; i++) {
      swarm.services().create(ServiceSpec.of("service-" + i, "app").withReplicas(TASKS_EACH));
    }
    swarm.services().create(ServiceSpec.of("large", "app").withReplicas(large));
    int tasks = (services - 1) * TASKS_EACH + large;
    boolean full =
        swarm.await(
            view -> view.tasks().stream().filter(task -> task.status().isReady()).count() == tasks,
            Duration.ofMinutes(2));
    if (!full) {
      throw new IllegalStateException(
          "the tasks of the swarm did not all become ready within 2 minutes");
    }
  }

  private List<Measurement> measure(Swarm swarm, int samples) {
    String services = "/v1.51/services?status=true";
    String ofService = "/v1.51/tasks?filters=" + filter("service", "large");
    String ofNode = "/v1.51/tasks?filters=" + filter("node", "w1");
    return List.of(
        times("api: service ls, 1000 of 10,000 tasks", services, samples),
        times("api: service ps, 1000 tasks", ofService, samples),
        times("api: node ps, 1000 tasks", ofNode, samples),
        times("api: inspect of 1 container in 10,000", container(swarm), samples),
        events(swarm, samples));
  }

  /**
   * Returns the path that inspects a container by an id prefix. The container runs on a different
   * node than the one that serves the API.
   */
  private static String container(Swarm swarm) {
    Task task = swarm.view().tasksOn(swarm.nodes().get("w9").id()).get(0);
    return "/v1.51/containers/" + Digests.containerId(task).substring(0, 12) + "/json";
  }

  private static String filter(String key, String value) {
    return URLEncoder.encode("{\"" + key + "\":{\"" + value + "\":true}}", UTF_8);
  }

  private Measurement times(String name, String path, int samples) {
    for (int i = 0; i < extent.of(WARM_UP, 1); i++) {
      get(path);
    }
    double[] each = new double[samples];
    int requests = extent.of(REQUESTS, 2);
    for (int i = 0; i < samples; i++) {
      long begin = System.nanoTime();
      for (int j = 0; j < requests; j++) {
        get(path);
      }
      each[i] = (System.nanoTime() - begin) / 1e6 / requests;
    }
    return new Measurement(name, "ms", each, false, 20, "");
  }

  private void get(String path) {
    URI uri = URI.create(api.hosts().get(0).replace("tcp:", "http:") + path);
    try {
      HttpResponse<byte[]> answer =
          client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofByteArray());
      if (answer.statusCode() != 200) {
        throw new IllegalStateException(new String(answer.body(), UTF_8));
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(stop);
    }
  }

  /** Measures the time from creating a service until the last listener has read the event. */
  private Measurement events(Swarm swarm, int samples) {
    List<Listener> listeners = new ArrayList<>();
    double[] each = new double[samples];
    try {
      for (int i = 0; i < extent.of(LISTENERS, 5); i++) {
        listeners.add(listen());
      }
      for (int i = 0; i < samples; i++) {
        long begin = System.nanoTime();
        swarm.services().create(ServiceSpec.of("event-" + i, "app").withReplicas(0));
        for (Listener listener : listeners) {
          readEvent(listener.in());
        }
        each[i] = (System.nanoTime() - begin) / 1e6;
      }
      for (Listener listener : listeners) {
        listener.socket().close();
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    return new Measurement("api: event to 1000 listeners", "ms", each, false, 100, "");
  }

  private record Listener(Socket socket, InputStream in) {}

  private Listener listen() throws IOException {
    URI host = URI.create(api.hosts().get(0));
    Socket socket = new Socket(host.getHost(), host.getPort());
    String filters =
        URLEncoder.encode("{\"type\":{\"service\":true},\"event\":{\"create\":true}}", UTF_8);
    socket
        .getOutputStream()
        .write(
            ("GET /v1.51/events?filters=" + filters + " HTTP/1.1\r\nHost: localhost\r\n\r\n")
                .getBytes(UTF_8));
    InputStream in = new BufferedInputStream(socket.getInputStream());
    int ends = 0;
    while (ends < 4) { // Skip the headers, which end with an empty line.
      int c = in.read();
      ends = c == '\r' || c == '\n' ? ends + 1 : 0;
    }
    return new Listener(socket, in);
  }

  private static void readEvent(InputStream in) throws IOException {
    int c;
    do {
      c = in.read();
    } while (c != '{');
    int open = 1;
    while (open > 0) {
      c = in.read();
      open += c == '{' ? 1 : c == '}' ? -1 : 0;
    }
  }
}
