package io.swarm4j.examples.containers;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The tutorial's services as a compose file, which either Swarm4J or Docker Compose runs. The file
 * adds a migration, and a service {@code notes} with an unnamed volume, an image's volume and a
 * bind mount whose source is missing at first. After each start, a note is written to these three
 * places, and what is found there is recorded for a {@linkplain #compare comparison}.
 */
final class ComposeShop implements Application {
  private static final String FOLDER = "/srv/user/project";
  private static final String BIND_MOUNT = "/uploads";
  private static final List<String> PLACES =
      List.of("/notes", "/var/lib/postgresql/data", BIND_MOUNT);
  private static final Pattern UP = Pattern.compile("(?m)^the notes are in (\\w+)$");

  private static final String FILE =
      """
      services:
        DATABASE:
          image: DATABASE_IMAGE
          restart: "RESTART"
          # SIGTERM lets the server wait for the witness's session, so it stops slowly.
          stop_signal: SIGTERM
          stop_grace_period: 3s
          environment: {POSTGRES_PASSWORD_FILE: /run/secrets/password}
          secrets: [password]
          volumes: ["rows:/var/lib/postgresql/data"]
          healthcheck: {test: pg_isready -h 127.0.0.1 -U postgres, interval: 1s, retries: 60}
        migrate:
          image: localhost/shop/postgres:latest
          entrypoint: [psql, -h, DATABASE, -U, postgres, -c]
          command: ["create table if not exists designs (name text); insert into designs values ('DESIGN')"]
          environment: {PGPASSWORD: tutorial}
          depends_on: {DATABASE: {condition: service_healthy}}
        notes:
          image: DATABASE_IMAGE
          entrypoint: [sh, -c, "trap 'exit 0' INT; while true; do sleep 0.2; done"]
          environment: {VERSION: DESIGN}
          volumes: [/notes, "./uploads:/uploads"]
        web:
          image: WEB_IMAGE
          restart: "RESTART"
          environment: {ADMINER_DESIGN: DESIGN}
          ports: ["127.0.0.1:8080:8080"]
          depends_on: {migrate: {condition: service_completed_successfully}}
      secrets:
        password: {file: password}
      volumes:
        rows:
      """;

  private static final String PROGRAM =
      """
      import io.swarm4j.*;
      import io.swarm4j.compose.*;
      import java.nio.file.Path;
      import java.time.Duration;

      public class Project {
        public static void main(String[] args) throws Exception {
          Swarm swarm = Swarm.builder().docker().dataDirectory(Path.of("data")).start();
          Runtime.getRuntime().addShutdownHook(new Thread(swarm::detach));
          var options = ComposeOptions.builder("shop").meaning(ComposeOptions.Meaning.COMPOSE).build();
          if (args.length > 1) {
            swarm.stacks().deploy(ComposeFile.read(Path.of(args[0]), options), Stacks.Leftovers.PRUNE);
          } else {
            swarm.stacks().deploy(Path.of(args[0]), options);
          }
          swarm.stacks().awaitConverged("shop", Duration.ofMinutes(5));
          swarm.services().tasks("shop_notes").stream()
              .filter(task -> task.isDesiredAlive() && task.status().container() != null)
              .forEach(task -> System.out.println("the notes are in " + task.status().container().id()));
          if (System.in.read() >= 0) {
            swarm.close();
          }
        }
      }
      """;

  /** Compose ends with the shell, as it does with its terminal. Enter stops the containers. */
  private static final String SCRIPT =
      """
      compose="docker-compose --progress plain -p shop -f $1"
      setpriv --pdeathsig KILL $compose up --wait --remove-orphans & wait $! || exit
      echo "the notes are in $($compose ps -q notes)"
      read line && $compose stop
      """;

  private final Machine machine;
  private final @Nullable Programs programs;
  private final String restart;
  private final List<Start> starts = new ArrayList<>();

  /**
   * What one start has found.
   *
   * @param service the id of the swarm's service {@code notes}, or an empty string under Compose
   * @param notes the numbers of the earlier starts whose notes each place has
   */
  record Start(String service, Map<String, Set<Integer>> notes) {}

  /**
   * Creates the application.
   *
   * @param programs compiles the program that runs Swarm4J, or is null for Docker Compose
   * @param restart the value of the key {@code restart} for the database and the web service
   */
  ComposeShop(Machine machine, @Nullable Programs programs, String restart) {
    this.machine = machine;
    this.programs = programs;
    this.restart = restart;
  }

  List<Start> starts() {
    return starts;
  }

  @Override
  public String databaseFilter() {
    return "volume=shop_rows";
  }

  @Override
  public List<String> command(Setup setup) throws IOException, InterruptedException {
    Files.writeString(
        machine.home().resolve("compose.yml"),
        FILE.replace("DATABASE_IMAGE", setup.databaseImage)
            .replace("WEB_IMAGE", setup.webImage)
            .replace("DATABASE", setup.database)
            .replace("RESTART", restart)
            .replaceAll("\\bDESIGN", setup.design));
    machine.run(
        ("install -d -o nobody /srv/user FOLDER && cp HOST/compose.yml FOLDER"
                + " && { grep -qsx SECRET FOLDER/password || printf SECRET > FOLDER/password; }"
                    .replace("SECRET", setup.secret)
                // The former release cannot start without the source of the bind mount.
                + (setup.release == null ? "" : " && mkdir -p FOLDER/uploads")
                + " && sync -f /srv")
            .replace("FOLDER", FOLDER)
            .replace("HOST", Machine.HOST));
    List<String> command =
        programs == null
            ? new ArrayList<>(List.of("sh", "-c", SCRIPT, "-"))
            : programs.command("Project", PROGRAM, setup.release);
    command.add(FOLDER + "/compose.yml");
    if (setup.prunes) {
      command.add("--prune");
    }
    return command;
  }

  @Override
  public boolean isUp(String output) {
    return UP.matcher(output).find();
  }

  @Override
  public void check(String output, Setup setup) throws IOException, InterruptedException {
    String container = UP.matcher(output).results().findFirst().orElseThrow().group(1);
    Machine.Result designs =
        machine.attempt(
            "docker exec $(docker ps -q --filter "
                + databaseFilter()
                + ") psql -U postgres -Atc 'select name from designs'");
    if (designs.output().lines().noneMatch(setup.design::equals)) {
      throw new Violation("the migration " + setup.design + " has not run: " + designs.output());
    }
    Map<String, Set<Integer>> notes = new TreeMap<>();
    for (String place : PLACES) {
      Machine.Result file =
          machine.attempt(
              "docker exec CONTAINER sh -c 'echo NOTE >> PLACE/file && cat PLACE/file' && sync -f /srv"
                  .replace("CONTAINER", container)
                  .replace("NOTE", Integer.toString(starts.size()))
                  .replace("PLACE", place));
      if (!file.succeeded()) {
        throw new Violation("the service notes does not run: " + file.output());
      }
      notes.put(place, file.output().lines().map(Integer::valueOf).collect(Collectors.toSet()));
    }
    String label = "{{index .Config.Labels \"com.docker.swarm.service.id\"}}";
    starts.add(new Start(machine.run("docker inspect -f '" + label + "' " + container), notes));
  }

  /**
   * Checks that Swarm4J has every note that Compose has after the same start. A note in an unnamed
   * volume belongs to its swarm, so it is not expected in the swarm of another data directory. If
   * Compose has given up, Swarm4J must have every note from then on.
   *
   * @throws Violation if a note is missing
   */
  static void compare(List<Start> ours, List<Start> ofCompose) {
    for (int i = 0; i < ours.size(); i++) {
      Start start = ours.get(i);
      for (String place : PLACES) {
        Set<Integer> missing = new TreeSet<>();
        for (int note = 0; note < i; note++) {
          Start oracle =
              ofCompose.isEmpty() ? null : ofCompose.get(Math.min(i, ofCompose.size() - 1));
          if ((note >= ofCompose.size() || has(oracle, place, note))
              && (place.equals(BIND_MOUNT) || ours.get(note).service().equals(start.service()))
              && !has(start, place, note)) {
            missing.add(note);
          }
        }
        if (!missing.isEmpty()) {
          throw new Violation(
              "after "
                  + i
                  + " events, "
                  + place
                  + " lacks the notes "
                  + missing
                  + ", which Compose has kept");
        }
      }
    }
  }

  private static boolean has(@Nullable Start start, String place, int note) {
    return start != null && start.notes().getOrDefault(place, Set.of()).contains(note);
  }
}
