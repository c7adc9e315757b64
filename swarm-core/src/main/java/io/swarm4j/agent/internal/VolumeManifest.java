package io.swarm4j.agent.internal;

import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Volume.Claim;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The swarm's records of all volumes on one node. The leader sends the manifest at the start of a
 * session and whenever it changes, and the node keeps it in its {@link RecordedVolumes}.
 *
 * @param revision the revision at which the entries were current
 * @param probes the volumes for which the node must check now whether they exist
 * @param removed null for a complete manifest. Otherwise the manifest has only the entries that
 *     have changed since the session's previous manifest, and this list has the volumes that are
 *     gone
 */
public record VolumeManifest(
    NodeId node,
    long revision,
    List<Entry> entries,
    List<Probe> probes,
    @Nullable List<Held> removed) {

  /** Creates a complete manifest. */
  public VolumeManifest(NodeId node, long revision, List<Entry> entries, List<Probe> probes) {
    this(node, revision, entries, probes, null);
  }

  /**
   * The records of one volume.
   *
   * @param claimed whether a node of 0.12.0 must keep the volume in a prune
   */
  public record Entry(Held volume, List<Claim> claims, CopyFacts facts, boolean claimed) {}

  /**
   * The question whether a volume exists.
   *
   * @param asked the revision at which the question was stored
   */
  public record Probe(Held volume, long asked) {}
}
