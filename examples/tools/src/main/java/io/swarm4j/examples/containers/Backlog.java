package io.swarm4j.examples.containers;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Adds a queue of containers to a program, and checks a ledger of their beginnings and ends. Each
 * container exits with 0 on its stop signal, as well-behaved programs do, so only the ledger shows
 * whether its work was finished.
 */
final class Backlog {
  private static final String LEDGER = "/srv/user/ledger";
  private static final Pattern ENQUEUED = Pattern.compile("(?m)^enqueued (\\S+)$");
  private static final String SOURCE =
      """
      class Backlog {
        static void fill(io.swarm4j.Swarm swarm) {
          String work = "trap 'exit 0' INT TERM; echo $ID >> /ledger/begun; sync /ledger/begun /ledger; "
              + "sleep 3 & wait; echo $ID >> /ledger/ended; sync /ledger/ended /ledger";
          new java.io.File("LEDGER").mkdirs();
          swarm.services().apply(
              io.swarm4j.model.ServiceSpec.of("work", "localhost/shop/adminer")
                  .withArgs("sh", "-c", work)
                  .withMount(io.swarm4j.model.Mount.bind("LEDGER", "/ledger"))
                  .withMode(new io.swarm4j.model.ServiceMode.ReplicatedJob(1, 1))
                  .withRestart(io.swarm4j.model.RestartPolicy.DEFAULT.withMaxAttempts(5).withDelay(java.time.Duration.ofSeconds(1)))
                  .withJob(io.swarm4j.model.JobPolicy.builder().onRequest(true).parameters(java.util.Map.of("ID", "")).build()));
          for (int i = 0; i < 2; i++) {
            String id = java.util.UUID.randomUUID().toString().substring(0, 8);
            swarm.jobs().enqueue("work", java.util.Map.of("ID", id));
            System.out.println("enqueued " + id);
          }
        }
      }
      """
          .replace("LEDGER", LEDGER);

  private final Machine machine;
  private final Set<String> confirmed = new TreeSet<>();

  Backlog(Machine machine) {
    this.machine = machine;
  }

  /** Returns a program that enqueues two requests before it prints where Adminer answers. */
  static String addTo(String program) {
    return program.replaceFirst("(?m)^.*Adminer answers at", "Backlog.fill(swarm);\n$0") + SOURCE;
  }

  /** Notes the requests that the swarm has confirmed, according to the output of a start. */
  void note(String output) {
    ENQUEUED.matcher(output).results().forEach(line -> confirmed.add(line.group(1)));
  }

  /** Returns the confirmed requests whose work has never reached its end. */
  Set<String> unfinished() throws IOException, InterruptedException {
    Set<String> open = new TreeSet<>(confirmed);
    read("ended").forEach(open::remove);
    return open;
  }

  /** Returns how often the work of a request has begun again. */
  long repetitions() throws IOException, InterruptedException {
    List<String> begun = read("begun");
    return begun.size() - begun.stream().distinct().count();
  }

  private List<String> read(String file) throws IOException, InterruptedException {
    Machine.Result lines = machine.attempt("cat " + LEDGER + "/" + file);
    return lines.succeeded() ? lines.output().lines().toList() : List.of();
  }
}
