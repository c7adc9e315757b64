package io.swarm4j.examples.containers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One machine with the program of {@code docs/containers-on-several-machines.md}. The program gets
 * a worker service, which writes to the database, a service that looks up a name without a cache,
 * and two further commands. Its front service resolves the name {@code hello} again every second,
 * from one lasting socket. For a {@link MoveSequence}, the program is a {@link DatabaseNode}
 * instead.
 */
final class FleetMember implements AutoCloseable {
  static final int COUNT = 3;

  private static final String WORKER =
      """
      swarm.services().apply(ServiceSpec.of("worker", "localhost/shop/postgres")
          .withNetwork("back").withEnv("PGPASSWORD", System.getenv("DB_PASSWORD")).withEnv("PGCONNECT_TIMEOUT", "3")
          .withContainer(it -> it.withCommand(List.of("sh", "-c", "trap exit INT; while sleep 1; do psql -h db -U postgres -qc "
              + "'create table if not exists work (at timestamptz); insert into work values (now())'; done"))));
      swarm.services().awaitConverged("worker", LIMIT);
      swarm.services().apply(ServiceSpec.of("lookup", "localhost/shop/postgres")
          .withMode(new io.swarm4j.model.ServiceMode.Global()).withNetwork("back").withEnv("RES_OPTIONS", "timeout:1 attempts:2")
          .withContainer(it -> it.withCommand(List.of("sh", "-c",
              "trap exit INT; while sleep 0.2; do begun=$(date +%T); case $(psql -h hello -p 80 2>&1) in *translate*) echo $begun to $(date +%T);; esac; done"))));
      swarm.services().awaitConverged("lookup", LIMIT);
      """;
  private static final String COMMANDS =
      """
      route(http, "/leader", query -> node.swarm().nodes().list().stream()
          .filter(each -> each.manager() != null && each.manager().leader()).findAny().get().hostname());
      route(http, "/balanced", query -> node.swarm().rebalance().await(LIMIT));
      """;
  private static final String RESOLVER =
      """
      .withArgs("sh", "-c", "sed -n 's/^nameserver \\\\(.*\\\\)/resolver \\\\1 valid=1s ipv6=off;/p' /etc/resolv.conf"
          + " > /etc/nginx/conf.d/resolver.conf; exec nginx")
      """;

  final int number;
  final Machine machine;
  private final Path examples;
  private List<String> command = List.of();
  private @Nullable Launch launch;
  private int launches;
  private String swarm4j = "";

  FleetMember(Path examples, Path home, Lan lan, int number) throws IOException {
    this.examples = examples;
    this.number = number;
    this.machine =
        new Machine(
            examples,
            Files.createDirectory(home.resolve("h" + number)),
            init -> lan.connect(number, init));
  }

  /** Boots the machine for the first time, and compiles the program. */
  void install() throws IOException, InterruptedException {
    machine.install("machines");
    String source = Files.readString(examples.resolve("projects/machines/src/Machine.java"));
    source = replace(source, "return \"deployed", WORKER + "return \"deployed");
    source = replace(source, "http.start();", COMMANDS + "http.start();");
    source = replace(source, ".withReplicas(3)", RESOLVER + ".withReplicas(3)");
    source =
        replace(source, "proxy_pass http://hello;", "set $name hello; proxy_pass http://$name;");
    use(
        new Programs(examples, machine)
            .command(
                "Machine",
                source,
                null,
                "-Ddb.image=localhost/shop/postgres",
                "-Dnginx.image=localhost/shop/nginx"));
  }

  /** Boots the machine for the first time, with a {@link DatabaseNode} as its program. */
  void installDatabaseNode() throws IOException, InterruptedException {
    machine.install("machines");
    Programs programs = new Programs(examples, machine);
    swarm4j = String.join(" ", programs.command("io.swarm4j.server.Main"));
    use(programs.command(DatabaseNode.class.getName()));
  }

  /**
   * Returns the line of the shell that runs the command {@code swarm4j} beside a {@link
   * DatabaseNode}.
   */
  String swarm4j(String arguments) {
    return swarm4j + " " + arguments;
  }

  private void use(List<String> program) {
    List<String> words = new ArrayList<>(List.of("env", "--chdir", "/srv"));
    words.addAll(
        List.of("SWARM_SECRET=a secret that only the checker uses", "DB_PASSWORD=checker"));
    words.addAll(program);
    words.add(address() + ":2377");
    words.add(
        IntStream.rangeClosed(1, COUNT)
            .mapToObj(each -> Lan.address(each) + ":2377")
            .collect(Collectors.joining(",")));
    command = words;
  }

  private static String replace(String source, String text, String replacement) throws IOException {
    if (!source.contains(text)) {
      throw new IOException("the tutorial's program no longer contains " + text);
    }
    return source.replace(text, replacement);
  }

  String address() {
    return Lan.address(number);
  }

  void start() throws IOException {
    launch = new Launch(machine, command, machine.home().resolve("start-" + ++launches + ".log"));
  }

  /** Ends the program with a signal such as {@code TERM}. */
  void end(String signal) throws IOException, InterruptedException {
    Launch running = Objects.requireNonNull(launch);
    running.signal(signal);
    running.awaitEnd();
  }

  /** Sends the program a command, and returns its answer or the error of the call. */
  String ask(String path) throws IOException, InterruptedException {
    return machine.attempt("curl -sS 'http://127.0.0.1:9000/" + path + "'").output();
  }

  /** Returns the names of the running containers, each of which contains the id of its task. */
  List<String> containers() throws IOException, InterruptedException {
    return machine.run("docker ps --format '{{.Names}}'").lines().toList();
  }

  boolean hasDatabaseVolume() throws IOException, InterruptedException {
    return machine.run("docker volume ls -q").lines().anyMatch("shop-db"::equals);
  }

  /** Returns the times at which this machine's container could not resolve a name. */
  List<String> failedLookupsSince(long millis) throws IOException, InterruptedException {
    return machine
        .run("docker logs --since " + millis / 1000 + " $(docker ps -q -f name=lookup)")
        .lines()
        .toList();
  }

  /** Checks whether this machine's database has a row that the worker has written after a time. */
  boolean hasWorkAfter(long millis) throws IOException, InterruptedException {
    String query = "select max(at) > to_timestamp(" + millis + " / 1000.0) from work";
    return machine
        .attempt(
            "docker exec $(docker ps -q -f volume=shop-db) psql -U postgres -Atc '" + query + "'")
        .output()
        .equals("t");
  }

  /**
   * Checks whether the program is ready.
   *
   * @throws Violation if the program has ended
   */
  boolean isReady() throws IOException, InterruptedException {
    Launch running = Objects.requireNonNull(launch);
    if (!running.runs()) {
      throw new Violation("the program of " + this + " has ended:\n" + running.lastWords());
    }
    return ask("ready").equals("true");
  }

  @Override
  public String toString() {
    return "h" + number;
  }

  @Override
  public void close() throws IOException {
    machine.close();
  }
}
