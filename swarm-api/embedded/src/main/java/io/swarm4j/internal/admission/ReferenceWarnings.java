package io.swarm4j.internal.admission;

import io.swarm4j.internal.calls.RequestWarnings;
import io.swarm4j.internal.runtime.NetworkSurroundings;
import io.swarm4j.model.Constraint;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription.Plugin;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.endpoint.ServiceBalancing;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.volume.internal.WriterWarnings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Produces warnings for references in a service spec that cannot be satisfied. These are references
 * to predefined networks such as {@code host} that no node's runtime provides, and placement rules
 * that name unknown services or node attributes.
 */
public final class ReferenceWarnings {
  private static final Logger LOG = LoggerFactory.getLogger(ReferenceWarnings.class);

  /** Matches the start of an absolute path of Linux or Windows, or of a template. */
  private static final Pattern ABSOLUTE = Pattern.compile("[/\\\\{]|[A-Za-z]:");

  private ReferenceWarnings() {}

  /**
   * Logs the warnings that {@link #of} returns. This is for API calls whose result has no field for
   * warnings.
   */
  public static void log(State state, ServiceSpec spec) {
    of(state, spec).forEach(warning -> RequestWarnings.log(LOG, warning));
  }

  /**
   * Returns the warnings about unsatisfiable references and ineffective labels in the spec of a new
   * service.
   */
  public static List<String> of(State state, ServiceSpec spec) {
    List<String> warnings = new ArrayList<>();
    for (NetworkAttachmentSpec wish : spec.task().networks()) {
      Network network = NetworkLookup.find(state, wish.network());
      if (network != null && state.network(network.id()) == null && isOnNoNode(state, network)) {
        warnings.add(warning(spec.name(), network.name()));
      } else if (network != null) {
        NetworkSurroundings.macvlanWarning(network)
            .ifPresent(warning -> warnings.add(spec.name() + ": " + warning));
      }
    }
    warnings.addAll(
        spec.task()
            .placement()
            .unknownServices(spec.name(), name -> state.serviceNamed(name) != null));
    for (Constraint constraint : spec.task().placement().constraints()) {
      String misnomer = constraint.misnomer();
      if (!misnomer.isEmpty()) {
        warnings.add(spec.name() + ": no node satisfies " + constraint + ", since " + misnomer);
      }
    }

    warnings.addAll(ofSettings(state, spec));
    return warnings;
  }

  /**
   * Returns warnings about settings that are valid, but harmful or without effect in this swarm.
   */
  public static List<String> ofSettings(State state, ServiceSpec spec) {
    List<String> warnings = new ArrayList<>();

    String writers = ConcurrentVolumeWriters.warning(spec);
    if (!writers.isEmpty()) {
      warnings.add(spec.name() + ": " + writers);
    }
    WriterWarnings.of(state, spec).forEach(warning -> warnings.add(spec.name() + ": " + warning));

    if (spec.isFenced()
        && !FenceLabels.isSingleWriter(spec)
        && !WorkerLabels.isWorker(spec)
        && hasUnguardedNode(state)) {
      warnings.add(
          spec.name()
              + ": some nodes cannot stop a fenced task while their JVM or their engine fails; add the constraint engine.labels."
              + FenceLabels.GUARD
              + "==true, or check the fencing token");
    }
    for (Mount mount : spec.task().container().mounts()) {
      if (!ABSOLUTE.matcher(mount.target()).lookingAt()) {
        warnings.add(
            spec.name()
                + ": the mount target "
                + mount.target()
                + " is relative, which a container rejects; write an absolute path");
      }
    }
    for (Map.Entry<String, String> label : new TreeMap<>(spec.labels()).entrySet()) {
      if (needsUserSpace(label) && usesKernelDataPlane(state)) {
        warnings.add(
            spec.name()
                + ": the label "
                + label.getKey()
                + " has no effect in the kernel's data plane; remove it, or put a proxy in front of the service");
      }
    }
    if (publishesUnencrypted(state, spec)) {
      warnings.add(
          spec.name()
              + ": the service has only encrypted networks, but its published ports cross the ingress network, which is not encrypted; publish them in host mode, or have the ingress network created again with --opt encrypted (see docs/kernel-data-plane.md#what-is-not-encrypted)");
    }
    return warnings;
  }

  /** Checks whether the ingress network is the only unencrypted network that a service uses. */
  private static boolean publishesUnencrypted(State state, ServiceSpec spec) {
    if (!NetworkLookup.publishesIngress(spec) || spec.task().networks().isEmpty()) {
      return false;
    }
    for (NetworkAttachmentSpec wish : spec.task().networks()) {
      Network network = NetworkLookup.find(state, wish.network());
      if (network == null || !network.spec().encrypted()) {
        return false;
      }
    }
    Network ingress = NetworkLookup.ingress(Confinement.whole(state));
    return ingress != null && !ingress.spec().encrypted() && usesKernelDataPlane(state);
  }

  /**
   * Logs the warnings from {@link #ofSettings} that apply to a service's new spec but did not apply
   * to its previous spec.
   */
  public static void logNewSettings(State state, ServiceSpec before, ServiceSpec after) {
    List<String> former = ofSettings(state, before);
    ofSettings(state, after).stream()
        .filter(each -> !former.contains(each))
        .forEach(warning -> RequestWarnings.log(LOG, warning));
  }

  /**
   * Checks whether a service label sets a load balancing option that only the user-space data plane
   * supports. The kernel's data plane supports no load balancing option except the drain time.
   */
  private static boolean needsUserSpace(Map.Entry<String, String> label) {
    return !label.getKey().equals("swarm4j.lb.drain")
        && !ServiceBalancing.orDefault(Map.of(label.getKey(), label.getValue()))
            .equals(ServiceBalancing.DEFAULT);
  }

  private static boolean hasUnguardedNode(State state) {
    return Confinement.whole(state).nodes().stream()
        .anyMatch(node -> "false".equals(node.description().engineLabels().get(FenceLabels.GUARD)));
  }

  private static boolean usesKernelDataPlane(State state) {
    return Confinement.whole(state).nodes().stream()
        .anyMatch(node -> !node.description().dataPathAddress().isEmpty());
  }

  private static boolean isOnNoNode(State state, Network network) {
    return Confinement.whole(state).nodes().stream().noneMatch(node -> has(node, network));
  }

  private static boolean has(Node node, Network network) {
    return node.description().plugins().contains(new Plugin("Network", network.spec().driver()));
  }

  private static String warning(String service, String network) {
    return service
        + ": no node has a network "
        + network
        + ", because no node runs containers; the tasks use the addresses of the machine instead";
  }
}
