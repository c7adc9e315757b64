package io.swarm4j.internal.faults;

import io.swarm4j.Faults;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Service;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.ServiceNames;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * A node, service or slot that is the target of a fault. As a predicate, it matches the peers that
 * belong to this target.
 */
record FaultTarget(Kind kind, String name) implements Predicate<Peer> {
  private static final String NODE = "node:";
  private static final String SERVICE = "service:";

  enum Kind {
    NODE,
    SERVICE,
    SLOT,
    APPLICATION
  }

  /**
   * Resolves the name of a node, service or slot. The prefix {@code node:} or {@code service:}
   * restricts the kind.
   *
   * @throws NotFoundException if nothing has the name
   * @throws ConflictException if the name is ambiguous
   */
  static FaultTarget named(View view, String name) {
    if (name.equals(Faults.APPLICATION)) {
      return new FaultTarget(Kind.APPLICATION, name);
    }
    List<FaultTarget> found = new ArrayList<>();
    if (!name.startsWith(SERVICE)) {
      String host = name.startsWith(NODE) ? name.substring(NODE.length()) : name;
      if (view.nodes().stream().anyMatch(node -> node.hostname().equals(host))) {
        found.add(new FaultTarget(Kind.NODE, host));
      }
    }
    if (!name.startsWith(NODE)) {
      String plain = name.startsWith(SERVICE) ? name.substring(SERVICE.length()) : name;
      services(view, plain)
          .forEach(service -> found.add(new FaultTarget(Kind.SERVICE, service.qualifiedName())));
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
              + ", the services are "
              + view.services().stream().map(Service::qualifiedName).sorted().toList()
              + ", and a slot of a service is written like web.2");
    }
    if (found.size() > 1) {
      throw new ConflictException(
          "the name '"
              + name
              + "' is ambiguous; write one of "
              + found.stream().map(FaultTarget::qualified).sorted().toList());
    }
    return found.getFirst();
  }

  /**
   * Returns the services that match a name such as {@code web}, or {@code acme/web} for a service
   * in the scope {@code acme}.
   */
  static List<Service> services(View view, String name) {
    int slash = name.indexOf('/');
    return ServiceNames.matching(
        view.in(slash < 0 ? "" : name.substring(0, slash)), name.substring(slash + 1));
  }

  private static List<FaultTarget> slots(View view, String name) {
    int dot = name.lastIndexOf('.');
    String given = name.substring(dot + 1);
    // The slot of a global service is a node id, which the user may give as a host name.
    String slot =
        view.nodes().stream()
            .filter(node -> node.hostname().equals(given))
            .map(node -> node.id().toString())
            .findAny()
            .orElse(given);
    return dot < 0
        ? List.of()
        : services(view, name.substring(0, dot)).stream()
            .filter(service ->
                view.slotsOf(service.id()).stream().anyMatch(key -> key.toString().equals(slot)))
            .map(service -> new FaultTarget(Kind.SLOT, service.qualifiedName() + "." + slot))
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
          case SLOT, APPLICATION -> peer.slot();
        });
  }

  @Override
  public String toString() {
    return name;
  }

  /** Returns the target that an argument of {@code Faults} names, and rejects a missing name. */
  static FaultTarget checked(View view, String name) {
    Check.of("Faults").present(name, "name").orThrow();
    return named(view, name);
  }

  /** Returns the named target, and rejects one of another kind with the text {@code accepted}. */
  static FaultTarget checked(View view, String name, Kind kind, String accepted) {
    FaultTarget side = checked(view, name);
    Check.of("Faults").that(side.kind() == kind, "name", name, accepted).orThrow();
    return side;
  }
}
