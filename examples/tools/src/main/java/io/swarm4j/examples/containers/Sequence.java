package io.swarm4j.examples.containers;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Takes one application on one machine through a list of events, and starts the application again
 * after each event. A seed chooses the details, such as whether the program still runs when the
 * engine stops, and how the program ends.
 *
 * <p>The sequence acts as a user who reads the log. If a start waits and advises {@code docker
 * stop} or {@code PRUNE}, the sequence follows that advice. After each start, the {@link Witness}
 * must find all confirmed rows in one database server, and the web service must answer.
 */
final class Sequence {
  private static final Duration START_LIMIT = Duration.ofSeconds(120);
  private static final long POLL_MILLIS = 100;

  /** The time that a node gets to store a stop that it has seen. */
  private static final long REPORT_MILLIS = 3000;

  private static final String ALL = "$(docker ps -q)";
  private static final String SERVICES = "--filter 'name=(^|[/_-])(db|postgres|web|notes)[.-]'";
  private static final Pattern REMEDY = Pattern.compile(" waits.*docker stop ([\\w.-]*\\w)");
  private static final Pattern PRUNE = Pattern.compile(" waits.*PRUNE");

  private final Machine machine;
  private final Application application;
  private final Witness witness;
  private final Random random;
  private final Setup setup = new Setup();
  private final List<String> story = new ArrayList<>();
  private @Nullable Launch launch;
  private int launches;
  private int versions;
  private int disturbances;

  /** Whether the current event gives the application a reason to replace its database's server. */
  private boolean disturbsDatabase;

  Sequence(Machine machine, Application application, Witness witness, Random random) {
    this.machine = machine;
    this.application = application;
    this.witness = witness;
    this.random = random;
  }

  /**
   * Runs the events, and reports each one with its details.
   *
   * @param firstRelease the release of the first start, or null for this checkout
   * @param release the release of all further starts, or null for this checkout
   * @throws Violation at the first broken promise
   */
  void run(
      List<Event> events,
      @Nullable String firstRelease,
      @Nullable String release,
      Consumer<String> report)
      throws IOException, InterruptedException {
    setup.release = firstRelease;
    start();
    setup.release = release;
    if (!Objects.equals(firstRelease, release)) {
      story.add("upgrade from " + firstRelease);
      play(Event.CTRL_C, report);
    }
    for (Event event : events) {
      play(event, report);
    }
    finishWork();
    if (application.repetitions() > disturbances) {
      throw new Violation(
          disturbances
              + " disturbances have caused "
              + application.repetitions()
              + " repetitions of work");
    }
  }

  /** Waits for the work that the swarm has confirmed, before the sequence gives that swarm up. */
  private void finishWork() throws IOException, InterruptedException {
    try {
      await("", () -> application.openWork().isEmpty());
    } catch (Violation unfinished) {
      throw new Violation(application.openWork() + " were never finished");
    }
  }

  private void play(Event event, Consumer<String> report) throws IOException, InterruptedException {
    List<String> before = witness.servers();
    disturbsDatabase = false;
    long begun = System.nanoTime();
    try {
      cause(event);
      disturbances += disturbsDatabase ? 1 : 0;
      start();
      if (!disturbsDatabase && !witness.servers().equals(before)) {
        throw new Violation("the database's container was replaced without a reason");
      }
    } finally {
      long seconds = Duration.ofNanos(System.nanoTime() - begun).toSeconds();
      report.accept(
          event
              + " ("
              + String.join(", ", story)
              + "): start "
              + launches
              + " after "
              + seconds
              + " s");
      story.clear();
    }
  }

  private void cause(Event event) throws IOException, InterruptedException {
    switch (event) {
      case CTRL_C -> end("INT");
      case KILL -> end("KILL");
      case CTRL_C_DURING_UPDATE -> endDuringUpdate("INT");
      case KILL_DURING_UPDATE -> endDuringUpdate("KILL");
      case CLOSE -> close();
      case REBOOT -> reboot();
      case POWER_CUT -> cutPower();
      case ENGINE_RESTART -> disturb("machine stop-engine && machine start-engine");
      case UPDATE -> {
        endAnyhow();
        changeVersion();
      }
      case MOVED_TAG -> moveTag();
      case NEW_SECRET -> {
        endAnyhow();
        disturbsDatabase = true;
        setup.secret = "secret-" + ++versions;
      }
      case FAILED_PULL -> failPull();
      case RENAMED_SERVICE -> {
        endAnyhow();
        disturbsDatabase = true;
        setup.database = setup.database.equals("db") ? "postgres" : "db";
      }
      case OTHER_FOLDER -> {
        finishWork();
        endAnyhow();
        disturbsDatabase = true;
        setup.folder = setup.folder.equals("terminal") ? "ide" : "terminal";
      }
      case DELETED_DATA -> {
        finishWork();
        endAnyhow();
        disturbsDatabase = true;
        machine.run("rm -rf " + setup.directory() + "/data");
      }
      case OTHER_TMP -> {
        endAnyhow();
        setup.privateTmp = !setup.privateTmp;
      }
      case DOCKER_STOP ->
          disturb("docker stop " + (random.nextBoolean() ? ALL : witness.servers().get(0)));
      case PRUNE -> {
        boolean stops = random.nextBoolean();
        disturb((stops ? "docker stop " + ALL + "; " : "") + "docker system prune -f --volumes");
        disturbsDatabase = stops;
      }
    }
  }

  // --- Ends ---

  private Launch running() {
    return Objects.requireNonNull(launch, "the application has never been started");
  }

  private void end(String signal) throws IOException, InterruptedException {
    story.add("SIG" + signal);
    running().signal(signal);
    running().awaitEnd();
  }

  private void endBySignal() throws IOException, InterruptedException {
    end(random.nextBoolean() ? "INT" : "KILL");
  }

  private void close() throws IOException, InterruptedException {
    story.add("closed");
    disturbsDatabase = true;
    application.close(running(), setup);
  }

  private void endAnyhow() throws IOException, InterruptedException {
    if (random.nextInt(4) == 0) {
      close();
    } else {
      endBySignal();
    }
  }

  private void endDuringUpdate(String signal) throws IOException, InterruptedException {
    endBySignal();
    changeVersion();
    String listing = "docker ps -aq " + SERVICES;
    List<String> before = machine.run(listing).lines().toList();
    launch();
    await(
        "no container of the update appears",
        () -> !before.containsAll(machine.run(listing).lines().toList()));
    pause(2500);
    end(signal);
    if (random.nextInt(3) == 0) {
      story.add("then a reboot");
      machine.stopEngine();
      restartMachine();
    }
  }

  // --- The machine and its engine ---

  /** Runs a line of the shell, either while the program runs or after it has ended. */
  private void disturb(String line) throws IOException, InterruptedException {
    boolean endsFirst = random.nextBoolean();
    disturbsDatabase = true;
    if (endsFirst) {
      endBySignal();
    }
    story.add(line);
    machine.run(line);
    if (!endsFirst) {
      Thread.sleep(REPORT_MILLIS);
      pause(2000);
      endBySignal();
    }
  }

  /** Stops the program before, with or after the engine, as different service managers do. */
  private void reboot() throws IOException, InterruptedException {
    int order = random.nextInt(3);
    if (order == 0) {
      end("TERM");
    } else if (order == 1) {
      story.add("SIGTERM together with the engine");
      running().signal("TERM");
    }
    story.add("the engine stops");
    machine.stopEngine();
    if (order == 2) {
      end("TERM");
    }
    running().awaitEnd();
    restartMachine();
  }

  private void cutPower() throws IOException, InterruptedException {
    if (random.nextInt(3) == 0) {
      endBySignal();
    }
    pause(1500);
    story.add("the power fails");
    machine.cutPower();
    running().awaitEnd();
    restartMachine();
  }

  private void restartMachine() throws IOException, InterruptedException {
    disturbsDatabase = true;
    machine.switchOff();
    machine.boot();
  }

  // --- Updates ---

  private void changeVersion() throws IOException, InterruptedException {
    if (random.nextBoolean()) {
      setup.design = "design-" + ++versions;
      story.add("a new design");
    } else {
      machine.run(nameNewImage(true));
    }
  }

  /** Gives a service an image that does not exist yet, and returns the line that supplies it. */
  private String nameNewImage(boolean ofDatabase) {
    String repository = ofDatabase ? "localhost/shop/postgres" : "localhost/shop/adminer";
    String image = repository + ":" + ++versions;
    story.add(image);
    if (ofDatabase) {
      setup.databaseImage = image;
      disturbsDatabase = true;
    } else {
      setup.webImage = image;
    }
    return "docker tag " + repository + " " + image + " && sync -f /srv";
  }

  /** Gives the tag of the database another image, as a pull or a build does. */
  private void moveTag() throws IOException, InterruptedException {
    endAnyhow();
    disturbsDatabase = true;
    machine.run(
        "made=$(docker create TAG) && docker commit -c 'LABEL version=NUMBER' $made TAG && docker rm -v $made && sync -f /srv"
            .replace("TAG", setup.databaseImage)
            .replace("NUMBER", Integer.toString(++versions)));
  }

  /** Starts an update whose registry is unreachable, and then supplies the image. */
  private void failPull() throws IOException, InterruptedException {
    endAnyhow();
    String remedy = nameNewImage(random.nextBoolean());
    String image = remedy.replaceFirst("docker tag \\S+ (\\S+).*", "$1");
    Launch failing = launch();
    await(
        "the start does not name the missing image " + image,
        () ->
            failing
                .output()
                .lines()
                .anyMatch(line -> line.contains(image) && !line.contains("INFO")));
    pause(2000);
    end("INT");
    if (application.isUp(failing.output())) {
      throw new Violation("the start has succeeded without the image " + image);
    }
    machine.run(remedy);
  }

  // --- Starts ---

  private Launch launch() throws IOException, InterruptedException {
    Path log = machine.home().resolve("start-" + ++launches + ".log");
    launch = new Launch(machine, setup, application.command(setup), log);
    return launch;
  }

  private void start() throws IOException, InterruptedException {
    Launch started = launch();
    Set<String> stopped = new HashSet<>();
    await(
        "the start does not finish",
        () -> {
          boolean ran = started.runs();
          String output = started.output();
          for (MatchResult remedy : REMEDY.matcher(output).results().toList()) {
            if (stopped.add(remedy.group(1))) {
              story.add("stopped " + remedy.group(1) + " as advised");
              machine.run("docker stop " + remedy.group(1));
            }
          }
          if (advisesPruning(output)) {
            return true;
          } else if (!application.isUp(output)
              && (!ran || output.contains("Exception in thread \"main\""))) {
            throw new Violation("the start has failed:\n" + started.lastWords());
          }
          return application.isUp(output);
        });
    if (advisesPruning(started.output())) {
      story.add("pruned as advised");
      end("INT");
      setup.prunes = true;
      start();
      setup.prunes = false;
      return;
    }
    witness.checkDatabase();
    witness.checkImage(setup.databaseImage);
    witness.checkSecret(setup.secret);
    witness.checkWeb(setup.database);
    application.check(started.output(), setup);
  }

  private boolean advisesPruning(String output) {
    return !setup.prunes && !application.isUp(output) && PRUNE.matcher(output).find();
  }

  private interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  private void await(String otherwise, Condition condition)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + START_LIMIT.toNanos();
    while (!condition.holds()) {
      if (System.nanoTime() - end > 0) {
        throw new Violation(otherwise + ":\n" + running().lastWords());
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private void pause(int mostMillis) throws InterruptedException {
    Thread.sleep(random.nextInt(mostMillis));
  }
}
