package hosting;

import io.swarm4j.Records;
import io.swarm4j.Swarm;
import io.swarm4j.SwarmTransaction;
import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.ConfigReference;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.ServiceSpec;
import java.util.Map;
import java.util.stream.Collectors;

/** Keeps an nginx on port 80 of all machines in line with the stored routes. */
final class Routes {
  private static final String NAME = "[a-z0-9][a-z0-9._-]*";
  private static final String CONFIG =
      """
      map $host $app { default ""; %s }
      server {
        listen 80;
        if ($app = "") { return 404; }
        location / { proxy_set_header Host $host; proxy_pass http://$app.scopes:8080; }
      }
      """;

  /** nginx needs the address of its name server, to resolve the names of apps that start later. */
  private static final String START =
      """
      sed -n 's/^nameserver \\(.*\\)/resolver \\1 valid=1s ipv6=off;/p' /etc/resolv.conf \
        > /etc/nginx/conf.d/resolver.conf
      exec nginx -g 'daemon off;'
      """;

  private Routes() {}

  /** Returns the routes. Each leads from a host name to {@code <service>.<scope>}. */
  static Records<String> of(Swarm swarm) {
    return swarm.records("route", Records.Codec.TEXT);
  }

  static void control(Swarm swarm) {
    Records<String> routes = of(swarm);
    swarm.control(routes, (_, tx) -> apply(tx, tx.list(routes)));
  }

  private static void apply(SwarmTransaction tx, Map<String, String> routes) {
    tx.apply(ConfigSpec.of("routes", config(routes)));
    FileTarget file = FileTarget.of("/etc/nginx/conf.d/default.conf");
    tx.apply(
        ServiceSpec.of("router", System.getProperty("nginx.image", "nginx:1.27"))
            .withLabel("swarm4j.scopes.router", "true")
            .withConfig(new ConfigReference("routes", file, ChangePolicy.SIGNAL))
            .withArgs("sh", "-c", START)
            .withReplicas(3)
            .withPort(80, 80));
  }

  /** Leaves out a route with other characters than a name has, which nginx would read as syntax. */
  private static String config(Map<String, String> routes) {
    return CONFIG.formatted(
        routes.entrySet().stream()
            .filter(route -> route.getKey().matches(NAME + "\\." + NAME))
            .filter(route -> route.getValue().matches(NAME))
            .map(route -> route.getKey() + " " + route.getValue() + ";")
            .collect(Collectors.joining("\n")));
  }
}
