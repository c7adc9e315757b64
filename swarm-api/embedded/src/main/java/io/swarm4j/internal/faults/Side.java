package io.swarm4j.internal.faults;

import io.swarm4j.internal.ServiceNames;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Service;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** What a name in a fault stands for. */
record Side(Kind kind, String name) implements Predicate<Peer> {
  private static final String NODE = "node:";
  private static final String SERVICE = "service:";

  enum Kind {
    NODE,
    SERVICE,
    SLOT
  }

  /** Looks a name up. */
  static Side named(View view, String name) {
    List<Side> found = new ArrayList<>();
    if (!name.startsWith(SERVICE)) {
      String host = name.startsWith(NODE) ? name.substring(NODE.length()) : name;
      if (view.nodes().stream().anyMatch(node -> node.hostname().equals(host))) {
        found.add(new Side(Kind.NODE, host));
      }
    }
    if (!name.startsWith(NODE)) {
      String plain = name.startsWith(SERVICE) ? name.substring(SERVICE.length()) : name;
      services(view, plain)
          .forEach(service -> found.add(new Side(Kind.SERVICE, service.qualifiedName())));
      if (found.isEmpty()) {
        found.addAll(slots(view, plain));
      }
    }
    if (found.isEmpty()) {
      throw new NotFoundException(
          "no node, service or slot is named '"
              + name
              + "'; the nodes are "
              + view.nodes().stream().map(Node::hostname).sorted().toList()
              + ", the services "
              + view.services().stream().map(Service::qualifiedName).sorted().toList()
              + ", and a slot of theirs is written like web.2");
    }
    if (found.size() > 1) {
      throw new ConflictException(
          "the name '"
              + name
              + "' is ambiguous; write one of "
              + found.stream().map(Side::qualified).sorted().toList());
    }
    return found.get(0);
  }

  /** The services that {@code web} or, in a named scope, {@code acme/web} may mean. */
  static List<Service> services(View view, String name) {
    int slash = name.indexOf('/');
    return ServiceNames.matching(
        view.in(slash < 0 ? "" : name.substring(0, slash)), name.substring(slash + 1));
  }

  private static List<Side> slots(View view, String name) {
    int dot = name.lastIndexOf('.');
    String given = name.substring(dot + 1);
    String slot = // that of a global service is a node
        view.nodes().stream()
            .filter(node -> node.hostname().equals(given))
            .map(node -> node.id().toString())
            .findAny()
            .orElse(given);
    return dot < 0
        ? List.of()
        : services(view, name.substring(0, dot)).stream()
            .filter(
                service ->
                    view.slotsOf(service.id()).stream()
                        .anyMatch(key -> key.toString().equals(slot)))
            .map(service -> new Side(Kind.SLOT, service.qualifiedName() + "." + slot))
            .toList();
  }

  private String qualified() {
    return (kind == Kind.NODE ? NODE : SERVICE) + name;
  }

  @Override
  public boolean test(Peer peer) {
    return name.equals(
        switch (kind) {
          case NODE -> peer.node();
          case SERVICE -> peer.service();
          case SLOT -> peer.slot();
        });
  }

  @Override
  public String toString() {
    return name;
  }
}
