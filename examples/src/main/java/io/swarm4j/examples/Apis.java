package io.swarm4j.examples;

import io.swarm4j.Swarm;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.engine.LivePage;
import io.swarm4j.model.Node;
import io.swarm4j.model.SwarmException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Serves the Docker Engine API of each node of an example swarm, and optionally the dashboard. */
final class Apis implements AutoCloseable {
  private final List<EngineApi> apis = new ArrayList<>();

  private Apis() {}

  /**
   * The addresses on which the APIs listen.
   *
   * @param folder the folder for the Unix sockets, each named after its node, or null for no
   *     sockets
   * @param page the port on 127.0.0.1 for the live page, or null for none
   */
  record Endpoints(@Nullable Path folder, @Nullable Integer page) {}

  private @Nullable LivePage page;

  /**
   * Starts the APIs and prints their addresses.
   *
   * @param bed the Docker hosts of the nodes, or null if the nodes do not run containers
   */
  static Apis start(Swarm swarm, Endpoints endpoints, @Nullable TestBed bed, PrintStream out) {
    Apis all = new Apis();
    List<String> names = swarm.nodes().list().stream().map(Node::hostname).sorted().toList();
    Path folder = endpoints.folder();
    if (folder != null) {
      make(folder);
      for (String name : names) {
        Path socket = folder.toAbsolutePath().normalize().resolve(name + ".sock");
        String host = all.serve(EngineApi.of(swarm, name).unixSocket(socket), name, bed);
        out.println("export DOCKER_HOST=" + host);
      }
    }
    if (endpoints.page() != null) {
      all.page = LivePage.open(swarm, endpoints.page());
      out.println("dashboard: " + all.page.uri());
    }
    return all;
  }

  private static void make(Path folder) {
    try {
      Files.createDirectories(folder);
    } catch (IOException failed) {
      throw new SwarmException("cannot create the folder " + folder, failed);
    }
  }

  private String serve(EngineApi.Builder builder, String node, @Nullable TestBed bed) {
    if (bed != null) {
      builder.engine(bed.engine(node));
    }
    EngineApi api = builder.start();
    apis.add(api);
    return api.hosts().get(0);
  }

  @Override
  public void close() {
    if (page != null) {
      page.close();
    }
    apis.forEach(EngineApi::close);
  }
}
