package io.swarm4j.nativeimage;

import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.JobSchedule.Concurrency;
import io.swarm4j.model.JobSchedule.MissedRuns;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The program that {@link NativeImageTest} instruments. It exercises most features of an embedded
 * swarm.
 */
final class EmbeddedProgram {
  private static final Duration SOON = Duration.ofSeconds(60);

  private EmbeddedProgram() {}

  public static void main(String[] args) throws IOException {
    Path folder = Path.of(args[0]);
    run(folder);
    run(folder); // The second run reads the state that the first run has stored.
    ReflectionRecorder.seen().forEach(System.out::println);
  }

  private static void run(Path folder) throws IOException {
    JobSchedule nightly =
        new JobSchedule("30 2 * * *", "UTC", MissedRuns.RUN_ONCE, Concurrency.FORBID);
    JvmImage web =
        task -> {
          task.serve(8080, client -> client.getOutputStream().write('1'));
          task.awaitStop();
        };
    try (Swarm swarm =
        Swarm.builder().dataDirectory(folder.resolve("state")).image("web", web).start()) {
      if (swarm.view().services().isEmpty()) {
        swarm.services().create(ServiceSpec.of("web", "web").withPort(0, 8080));
        swarm
            .services()
            .create(
                ServiceSpec.of("report", "web")
                    .withMode(new ServiceMode.ReplicatedJob(1, 1))
                    .withJob(JobPolicy.builder().schedule(nightly).build()));
      } else {
        swarm.services().update("web", spec -> spec.withEnv("MODE", "new"));
      }
      swarm.services().awaitConverged("web", SOON);
      int port = swarm.services().get("web").endpoint().ports().get(0).published();
      try (Socket client = new Socket(swarm.nodeAddresses().get("m1"), port)) {
        client.getInputStream().readAllBytes();
      }
      Path stack = folder.resolve("stack.yml");
      Files.writeString(stack, "services: {api: {image: web}}");
      swarm.stacks().deploy("shop", stack);
      swarm.stacks().awaitConverged("shop", SOON);
      swarm.history().ofTask("web.1");
    }
  }
}
