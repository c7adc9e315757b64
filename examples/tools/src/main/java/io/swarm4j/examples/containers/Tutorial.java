package io.swarm4j.examples.containers;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The program of {@code docs/running-containers.md}, with a {@link Backlog} and a chosen name for
 * its database.
 */
final class Tutorial implements Application {
  private static final Pattern START = Pattern.compile("(?m)^start number (\\d+)$");

  private final Programs programs;
  private final Machine machine;
  private final Backlog backlog;
  private int starts;

  Tutorial(Programs programs, Machine machine) {
    this.backlog = new Backlog(machine);
    this.programs = programs;
    this.machine = machine;
  }

  @Override
  public String databaseFilter() {
    return "volume=shop-db";
  }

  @Override
  public List<String> command(Setup setup) throws IOException {
    String source =
        programs
            .tutorial(setup.release)
            .replace("\"tutorial\"", "\"" + setup.secret + "\"")
            .replaceAll("\"db(\\.1)?\"", "\"" + setup.database + "$1\"");
    List<String> command =
        programs.command(
            "Shop",
            Backlog.addTo(source),
            setup.release,
            "-Ddb.image=" + setup.databaseImage,
            "-Dweb.image=" + setup.webImage);
    command.add(setup.design);
    return command;
  }

  /**
   * Ends the program and runs it with {@code --remove}. A release's program is closed with Enter.
   */
  @Override
  public void close(Launch running, Setup setup) throws IOException, InterruptedException {
    if (setup.release != null) {
      Application.super.close(running, setup);
      return;
    }
    running.signal("INT");
    running.awaitEnd();
    List<String> command = command(setup);
    command.add("--remove");
    Launch removal = new Launch(machine, setup, command, machine.home().resolve("remove.log"));
    removal.awaitEnd();
    if (!machine.run("docker ps -q --filter " + databaseFilter()).isBlank()) {
      throw new Violation("--remove has left the database running:\n" + removal.lastWords());
    }
  }

  @Override
  public boolean isUp(String output) {
    return output.contains("Adminer answers at");
  }

  @Override
  public void check(String output, Setup setup) {
    Matcher line = START.matcher(output);
    int number = line.find() ? Integer.parseInt(line.group(1)) : 0;
    if (number <= starts) {
      throw new Violation("the program counts start " + number + " after start " + starts);
    }
    starts = number;
    backlog.note(output);
  }

  @Override
  public String openWork() throws IOException, InterruptedException {
    Set<String> open = backlog.unfinished();
    return open.isEmpty() ? "" : "the requests " + open;
  }

  @Override
  public long repetitions() throws IOException, InterruptedException {
    return backlog.repetitions();
  }
}
