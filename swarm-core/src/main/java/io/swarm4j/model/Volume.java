package io.swarm4j.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The record of a named local volume or of a bind folder on its home node. The swarm makes it when
 * the first task that mounts the name is told to start, and keeps it until it is released. As in
 * Docker, volumes of the same name on different nodes are different volumes.
 *
 * @param id its identity
 * @param meta version and times
 * @param name its name, with placeholders filled in
 * @param home the node that has its data; it may have been removed since
 * @param hostname host name of that node
 * @param claims the slots whose data it holds; empty for a former copy. The list omits further
 *     slots of its services once it has 100 entries
 * @param awaited true only in a record of 0.12.0 or earlier whose home a recovery has removed. This
 *     has no effect
 * @since 0.3.0
 */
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
   * @param awaited false, unless an earlier version has stored the record
   * @since 0.5.0
   */
  public Volume {
    meta = Copies.or(meta, Meta.NEW);
    claims = Copies.list(claims);
  }

  /**
   * Records that a volume holds the data of one slot of a service. A claim refers to the service by
   * name, so it remains valid if the service is removed and created again.
   *
   * @param service the name of the service
   * @param slot the slot whose data the volume holds
   * @param source the volume name that the slot's tasks request, in which placeholders for the node
   *     are not expanded
   * @param movedBy the task that started on this volume's node although the slot's data was on
   *     another node, or null if that did not happen
   * @param formerHome the host name of the node that had the slot's data before, or an empty string
   *     if the slot did not move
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
