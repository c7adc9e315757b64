package io.swarm4j.model;

import java.util.List;

/**
 * A stored network, with the subnets that have been allocated to it.
 *
 * @param id the id of the network
 * @param meta the version, timestamps and scope of this object
 * @param spec the settings that the user requested
 * @param pools the allocated subnets, or an empty list until the network is first used
 * @param vni the VXLAN network identifier, or 0 until the network is first used
 * @param onLan whether the tasks of this macvlan network join the LAN of their hosts. This is
 *     decided when the network is created. If it is false, the driver {@code macvlan} is ignored
 */
public record Network(
    NetworkId id,
    Meta meta,
    NetworkSpec spec,
    List<NetworkSpec.IpPool> pools,
    int vni,
    boolean onLan)
    implements StoreObject {

  /**
   * Creates a network. Null metadata is replaced by {@link Meta#NEW}, and a null list of pools is
   * treated as empty.
   *
   * @param id the id of the network
   * @param meta the version, timestamps and scope of this object
   * @param spec the settings that the user requested
   * @param pools the allocated subnets, or an empty list until the network is first used
   * @param vni the VXLAN network identifier, or 0 until the network is first used
   * @param onLan whether the tasks of this macvlan network join the LAN of their hosts
   * @since 0.10.0
   */
  public Network {
    meta = Copies.or(meta, Meta.NEW);
    pools = Copies.list(pools);
  }

  /**
   * {@return a new network that has not been stored and has no subnets yet}
   *
   * @param id the id of the network
   * @param spec the requested settings
   */
  public static Network create(NetworkId id, NetworkSpec spec) {
    return new Network(id, Meta.NEW, spec, List.of(), 0, false);
  }

  /** {@return the name of this network} */
  public String name() {
    return spec.name();
  }

  @Override
  public Network withMeta(Meta newMeta) {
    return new Network(id, newMeta, spec, pools, vni, onLan);
  }

  /**
   * {@return a copy of this network with the given subnets and VXLAN identifier}
   *
   * @param newPools the allocated subnets
   * @param newVni the allocated VXLAN network identifier
   */
  public Network withPools(List<NetworkSpec.IpPool> newPools, int newVni) {
    return new Network(id, meta, spec, newPools, newVni, onLan);
  }
}
