package io.swarm4j.examples.containers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Asks the engine and the database what is true, and never the swarm. A thread keeps writing rows
 * to every running server of the database's volume, and enters those that a server has confirmed in
 * a ledger.
 */
final class Witness implements AutoCloseable {
  private static final long PAUSE_MILLIS = 300;
  private static final Pattern NAME = Pattern.compile("\"Names\":\\[\"/([^\"]+)");

  private final List<Machine> machines;
  private final Machine machine;
  private final String databaseFilter;
  private final NavigableSet<Integer> confirmed = new ConcurrentSkipListSet<>();
  private final Thread writer = new Thread(this::write, "witness");
  private volatile @Nullable String fault;
  private volatile boolean closed;

  /**
   * Starts to write rows.
   *
   * @param databaseFilter the filter of {@code docker ps} that selects the database's servers
   */
  Witness(Machine machine, String databaseFilter) {
    this(List.of(machine), databaseFilter);
  }

  /** Starts to write rows to a database that may run on any of several machines. */
  Witness(List<Machine> machines, String databaseFilter) {
    this.machines = machines;
    this.machine = machines.getFirst();
    this.databaseFilter = databaseFilter;
    writer.setDaemon(true);
    writer.start();
  }

  private void write() {
    Map<String, SqlSession> sessions = new HashMap<>();
    try {
      List<String> before = List.of();
      for (int row = 1; !closed; Thread.sleep(PAUSE_MILLIS)) {
        Map<String, Machine> places = places();
        List<String> servers = List.copyOf(places.keySet());
        // The engine can still list a container that has just exited, so one listing is no proof.
        if (servers.stream().filter(before::contains).count() > 1) {
          fault = "the database's volume has the servers " + String.join(" and ", servers);
        }
        before = servers;
        for (String server : servers) {
          String insert = "create table if not exists ledger (n int); insert into ledger values ";
          SqlSession session = sessions.remove(server);
          session =
              session == null
                  ? new SqlSession(Objects.requireNonNull(places.get(server)), server)
                  : session;
          if (session.insert(insert + "(" + row + ")")) {
            confirmed.add(row);
            sessions.put(server, session);
          } else {
            session.close();
          }
          row++;
        }
      }
    } catch (IOException | InterruptedException failed) {
      fault = "the witness has failed: " + failed;
    } finally {
      sessions.values().forEach(SqlSession::close);
    }
  }

  /** Returns the names of the database's running containers, or none if the engine is away. */
  List<String> servers() {
    return List.copyOf(places().keySet());
  }

  boolean hasServerOn(Machine home) {
    return places().containsValue(home);
  }

  private Map<String, Machine> places() {
    String filter = "{\"" + databaseFilter.replace("=", "\":[\"") + "\"]}";
    Map<String, Machine> places = new TreeMap<>();
    for (Machine each : machines) {
      String listing =
          each.askEngine("/containers/json?filters=" + URLEncoder.encode(filter, UTF_8));
      NAME.matcher(listing).results().forEach(name -> places.put(name.group(1), each));
    }
    return places;
  }

  /** Returns the number of the last confirmed row, or 0 if there is none. */
  int lastRow() {
    return confirmed.isEmpty() ? 0 : confirmed.last();
  }

  /** Waits until a server confirms a further row. */
  void awaitRow() throws IOException, InterruptedException {
    int last = lastRow();
    FleetSequence.await("the database confirms no row", () -> lastRow() > last);
  }

  /** Stops expecting the rows that a restore discards. No server may be running. */
  void forgetRowsAfter(int row) {
    confirmed.tailSet(row, false).clear();
  }

  /** Returns the rows that the only server has. */
  List<Integer> storedRows() throws IOException, InterruptedException {
    Machine.Result stored = sql(servers().getFirst(), "select n from ledger");
    if (!stored.succeeded()) {
      throw new Violation("the database cannot be read: " + stored.output());
    }
    return stored.output().lines().map(Integer::valueOf).toList();
  }

  private Machine.Result sql(String server, String statement)
      throws IOException, InterruptedException {
    return places()
        .getOrDefault(server, machine)
        .attempt("docker exec " + server + " psql -U postgres -Atc '" + statement + "'");
  }

  /**
   * Returns a line with the number of confirmed rows.
   *
   * @throws Violation if there are none, because the checks would then have proved nothing
   */
  String summary() {
    if (confirmed.isEmpty()) {
      throw new Violation("the database has confirmed no row");
    }
    return "all " + confirmed.size() + " confirmed rows were kept";
  }

  /** Checks that the database has one server, which has every row that was confirmed. */
  void checkDatabase() throws IOException, InterruptedException {
    List<String> servers = servers();
    if (fault != null || servers.size() != 1) {
      throw new Violation(
          Objects.requireNonNullElse(fault, "the database's volume has the servers " + servers));
    }
    Set<Integer> missing = new TreeSet<>(confirmed);
    Machine.Result stored = sql(servers.get(0), "select n from ledger");
    if (stored.succeeded()) {
      stored.output().lines().map(Integer::valueOf).forEach(missing::remove);
    }
    if (!missing.isEmpty()) {
      throw new Violation(
          missing.size()
              + " confirmed rows are missing: "
              + (stored.succeeded() ? missing : stored.output()));
    }
  }

  /** Checks that the database's server runs the image that a tag names now. */
  void checkImage(String tag) throws IOException, InterruptedException {
    String wanted = machine.run("docker image inspect -f '{{.Id}}' " + tag);
    String running = machine.run("docker inspect -f '{{.Image}}' " + String.join(" ", servers()));
    if (!running.equals(wanted)) {
      throw new Violation("the database runs " + running + ", but " + tag + " is " + wanted);
    }
  }

  /** Checks that the database's server reads the current content of its secret. */
  void checkSecret(String wanted) throws IOException, InterruptedException {
    String found =
        machine.run("docker exec " + servers().getFirst() + " cat /run/secrets/password");
    if (!found.equals(wanted)) {
      throw new Violation("the database reads the secret " + found + " instead of " + wanted);
    }
  }

  /** Checks that a client can log in to the database through Adminer's published port. */
  void checkWeb(String database) throws IOException, InterruptedException {
    Machine.Result page =
        machine.attempt(
            "curl -sSL -m 20 -b /dev/null http://127.0.0.1:8080/ -d 'auth[driver]=pgsql&auth[server]="
                + database
                + "&auth[username]=postgres&auth[password]=tutorial&auth[db]=postgres'");
    if (!page.output().contains("Schema: public")) {
      String text = page.output().replaceAll("(?s)<script.*?</script>|<.*?>", " ");
      throw new Violation("Adminer does not show the database: " + text.replaceAll("\\s+", " "));
    }
  }

  @Override
  public void close() {
    closed = true;
  }
}
