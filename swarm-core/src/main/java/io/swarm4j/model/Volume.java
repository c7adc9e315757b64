package io.swarm4j.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A named local volume on its home node. The swarm records it when it first places a task that
 * mounts it, and keeps it until it is released. As in Docker, volumes of the same name on different
 * nodes are different volumes.
 *
 * @param id its identity
 * @param meta version and times
 * @param name its name, with placeholders filled in
 * @param home the node that has its data; it may have been removed since
 * @param hostname host name of that node
 * @param claims the slots whose data it holds; empty if all have moved to other nodes
 * @param awaited whether a recovery has removed its home from the swarm. That machine is expected
 *     to join again, so tasks that require the data wait for it
 */
@SinceLevel(3)
public record Volume(
    VolumeId id,
    Meta meta,
    String name,
    NodeId home,
    String hostname,
    List<Claim> claims,
    boolean awaited)
    implements StoreObject {

  /**
   * Creates a volume. Null metadata is replaced by {@link Meta#NEW}, and a null list of claims is
   * treated as empty.
   *
   * @param id the id of the volume
   * @param meta the version, timestamps and scope of this object
   * @param name the name of the volume, with any placeholders expanded
   * @param home the id of the node that has the data
   * @param hostname the host name of the home node
   * @param claims the slots whose data the volume holds, or an empty list if all of them have moved
   *     to other nodes
   */
  public Volume {
    meta = Copies.or(meta, Meta.NEW);
    claims = Copies.list(claims);
  }

  /** Creates a volume whose home was not removed by a recovery. */
  public Volume(
      VolumeId id, Meta meta, String name, NodeId home, String hostname, List<Claim> claims) {
    this(id, meta, name, home, hostname, claims, false);
  }

  /**
   * Says that a slot has its data in a volume. It names the service, so it also holds for a service
   * that is removed and created again.
   *
   * @param service name of the service
   * @param slot the slot
   * @param source name of the volume as the slot's tasks ask for it: placeholders for the node are
   *     not filled in
   * @param movedBy the task that started here although the slot's data was on another node; null if
   *     there was none
   * @param formerHome host name of that other node; empty if there was none
   */
  public record Claim(
      String service, SlotKey slot, String source, @Nullable TaskId movedBy, String formerHome) {

    /** Returns the name of the service slot that uses the volume, such as {@code db.1}. */
    @Override
    public String toString() {
      return service + "." + slot;
    }
  }

  /**
   * {@return the name of this volume together with the host name of its node, such as {@code
   * data@w1}}
   */
  public String qualifiedName() {
    return name + "@" + hostname;
  }

  @Override
  public Volume withMeta(Meta newMeta) {
    return new Volume(id, newMeta, name, home, hostname, claims, awaited);
  }

  /**
   * {@return a copy of this volume with the given claims}
   *
   * @param newClaims the claims that replace the current ones
   */
  public Volume withClaims(List<Claim> newClaims) {
    return new Volume(id, meta, name, home, hostname, newClaims, awaited);
  }
}
