package io.swarm4j.examples.compare;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates a random sequence of docker commands from a seed. The generator does not see the
 * results, so some commands refer to objects that do not exist. One sequence in five runs
 * containers. In the others the tasks stay pending, which is much cheaper.
 */
final class Sequences {
  /**
   * The image of the services. Its registry is a closed port on the host's loopback interface, so
   * the pull fails and the host's local copy is used.
   */
  static final String IMAGE = "127.0.0.1:1/app";

  private static final int LENGTH = 10;
  private static final Pattern CHOICE = Pattern.compile("<([^<>]*)>");
  private static final String NOWHERE = "node.labels.absent==true";

  private final SplittableRandom random;
  private final boolean runs;
  private final List<Step> steps = new ArrayList<>();
  private final Set<String> services = new LinkedHashSet<>();
  private final Set<String> jobs = new LinkedHashSet<>();
  private final Set<String> made = new LinkedHashSet<>();

  private Sequences(long seed) {
    random = new SplittableRandom(seed);
    runs = seed % 5 == 0;
  }

  static List<Step> of(long seed) {
    Sequences sequence = new Sequences(seed);
    while (sequence.steps.size() < LENGTH) {
      sequence.next();
    }
    return List.copyOf(sequence.steps);
  }

  private void next() {
    int kind = services.isEmpty() ? random.nextInt(20) : random.nextInt(100);
    if (kind < 14) {
      create();
    } else if (kind < 20) {
      stack();
    } else if (kind < 50) {
      String name = service();
      add("service update -d --no-resolve-image " + flags(name, true) + " " + name);
    } else if (kind < 58) {
      add("service scale -d " + service() + (runs ? "=<0|1|2>" : "=<0|0|1|3>"));
    } else if (kind < 64) {
      add("service <rollback|update --rollback> -d " + service());
    } else if (kind < 68) {
      String gone = service();
      services.remove(gone);
      add("service rm " + gone);
    } else if (kind < 80) {
      changeSurroundings();
    } else {
      read();
    }
  }

  private void create() {
    String name = drawn(random.nextInt(15) == 0 ? "<-bad|a.b|WEB>" : "<web|db|api>");
    String mode =
        drawn(
            runs
                ? "<|||--replicas 2|--mode global>"
                : "<--replicas 0|--replicas 0|--replicas 0|--mode global|>");
    String command = " sleep 1000";
    String updates = " --update-monitor 1ms --rollback-monitor 1ms ";
    if (random.nextInt(8) == 0) {
      mode = drawn("--mode <replicated-job|replicated-job --replicas 2|global-job>");
      jobs.add(name.toLowerCase(Locale.ROOT));
      command = " true";
      updates = " ";
    }
    add(
        "service create -d --no-resolve-image --stop-signal SIGKILL --name="
            + name
            + updates
            + mode
            + (runs ? " " : " --constraint " + NOWHERE + " ")
            + flags(name, false)
            + " "
            + IMAGE
            + ":1"
            + command);
    services.add(name);
  }

  private String flags(String service, boolean update) {
    List<String> flags = new ArrayList<>();
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      int kind = random.nextInt(100);
      String flag =
          drawn(
              one(
                  kind < 4
                      ? Flags.MISTAKES
                      : kind < 30 && update
                          ? Flags.REMOVALS
                          : kind < 50 && !runs ? Flags.ANY : Flags.HARMLESS));
      // Omits network options for jobs, because Docker never releases the networks of a job's
      // tasks.
      boolean leaks = jobs.contains(service.toLowerCase(Locale.ROOT)) && flag.contains("--network");
      // Detects a relative mount path, so that the flag is left out. Docker and Swarm4J both accept
      // such a spec and then reject each new task, so neither reaches a stable state that could be
      // compared.
      boolean loops = runs && flag.contains("=relative");
      if (!leaks && !loops) {
        flags.add(flag.replace("[-add]", update ? "-add" : ""));
      }
    }
    String all = String.join(" ", flags);
    for (String name : List.of("key", "cert", "conf", "front", "back")) {
      if (all.matches(".*[ =]" + name + "\\b.*") && random.nextInt(10) > 0 && made.add(name)) {
        make(name);
      }
    }
    return all;
  }

  private void make(String name) {
    String content = drawn("<one|two|{{.Service.Name}}>");
    String options = drawn("<|--label tier=a|--template-driver golang> ");
    switch (name) {
      case "key", "cert" -> steps.add(Step.of("secret create " + options + name + " -", content));
      case "conf" -> steps.add(Step.of("config create " + options + name + " -", content));
      default -> add("network create -d overlay " + one(Flags.NETWORK) + " " + name);
    }
  }

  private void stack() {
    if (made.contains("shop") && random.nextInt(3) == 0) {
      made.remove("shop");
      services.removeIf(name -> name.startsWith("shop_"));
      add("stack rm shop");
      return;
    }
    if (made.add("token")) {
      steps.add(Step.of("secret create token -", "one"));
    }
    List<String> members = new ArrayList<>();
    for (String name : drawn(runs ? "<front|back>" : "<front|back|front back>").split(" ")) {
      services.add("shop_" + name);
      members.add(
          name
              + ": {image: \""
              + IMAGE
              + ":<1|2>\", command: sleep 1000, stop_signal: SIGKILL, "
              + one(Flags.STACK)
              + ", deploy: {replicas: "
              + (runs ? "1" : "<0|0|0|2>")
              + ", update_config: {monitor: 1ms}, rollback_config:"
              + " {monitor: 1ms}"
              + (runs ? "" : ", placement: {constraints: [" + NOWHERE + "]}")
              + "}}");
    }
    String file =
        "{version: \"3.9\", services: {"
            + String.join(", ", members)
            + "}, networks: {inner: {}}, volumes: {files: {}}, secrets: {token: {external: true}}}";
    made.add("shop");
    steps.add(
        Step.of(drawn("stack deploy --resolve-image never <|--prune> -c - shop"), drawn(file)));
  }

  private void changeSurroundings() {
    switch (random.nextInt(5)) {
      case 0 -> make(drawn("<key|cert|conf|front|back>"));
      case 1 -> add("<secret rm key|secret rm cert|config rm conf|network rm front|stack rm shop>");
      case 2 -> add("node update <--label-add zone=a|--label-add rack|--label-rm zone> h1");
      case 3 -> add("node <update --availability pause|update --availability active|demote|rm> h1");
      default -> add("swarm update <--task-history-limit 3|--cert-expiry 1m|--cert-expiry 48h>");
    }
  }

  private void read() {
    add(
        switch (random.nextInt(6)) {
          case 0 -> "service ls <|-f name=w|-f mode=global|-f label=tier|-f label=tier=a|-f no=a>";
          case 1 -> "service inspect --pretty " + service();
          case 2 ->
              "service ps <|-f desired-state=running|-f desired-state=shutdown|-f node=h1> --format"
                  + " {{.Image}}~{{.Node}}~{{.DesiredState}}~{{.Error}}~{{.Ports}} --no-trunc "
                  + service();
          case 3 -> "<secret|config> ls <|-f name=k|-f label=tier> --format {{.Name}}~{{.Labels}}";
          case 4 -> "network ls -f <scope=swarm|driver=overlay|name=front|label=tier>";
          default -> "stack <ls|services shop|services none>";
        });
  }

  private String service() {
    return services.isEmpty() || random.nextInt(25) == 0 ? "absent" : one(List.copyOf(services));
  }

  private void add(String line) {
    steps.add(Step.of(drawn(line)));
  }

  private String one(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private String drawn(String text) {
    return CHOICE
        .matcher(text)
        .replaceAll(all -> Matcher.quoteReplacement(one(List.of(all.group(1).split("\\|", -1)))));
  }
}
