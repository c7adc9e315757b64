package io.swarm4j;

import io.swarm4j.model.Id;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.network.ipam.PoolUsage;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;

/**
 * Creates, inspects and removes the networks of a swarm. Services on the same network find each
 * other by name. Obtain an instance from {@link Swarm#networks()}.
 *
 * <pre>{@code
 * swarm.networks().create(NetworkSpec.overlay("backend"));
 * swarm.services().apply(ServiceSpec.of("web", "web:1").withNetwork("backend"));
 * }</pre>
 *
 * <p>Implementations are thread-safe. See {@code docs/networking.md} in the manual.
 */
public interface Networks {

  /**
   * Creates a network. The network's subnet is allocated when the network is first used.
   *
   * @param spec the name and settings of the network
   * @return the stored network
   * @throws io.swarm4j.model.InvalidSpecException if the spec is invalid or is not supported by the
   *     swarm
   * @throws io.swarm4j.model.ConflictException if a network with this name already exists
   */
  Network create(NetworkSpec spec);

  /**
   * Creates a network asynchronously. See {@link #create} for the details and the possible
   * failures.
   *
   * @param spec the name and settings of the network
   * @return a stage that completes with the stored network
   */
  CompletionStage<Network> createAsync(NetworkSpec spec);

  /**
   * Creates a network unless it already exists. A program can therefore make this call at every
   * start.
   *
   * @param spec the name and settings of the network
   * @return the stored network
   * @throws io.swarm4j.model.InvalidSpecException if the spec is invalid or is not supported by the
   *     swarm
   * @throws io.swarm4j.model.ConflictException if a network with this name has a different spec,
   *     because networks cannot be updated
   * @since 0.11.0
   */
  default Network apply(NetworkSpec spec) {
    throw new UnsupportedOperationException("apply");
  }

  /**
   * Creates a network asynchronously, unless it already exists. See {@link #apply} for the details
   * and the possible failures.
   *
   * @param spec the name and settings of the network
   * @return a stage that completes with the stored network
   * @since 0.11.0
   */
  default CompletionStage<Network> applyAsync(NetworkSpec spec) {
    throw new UnsupportedOperationException("applyAsync");
  }

  /**
   * Removes a network that no service uses. If tasks of removed services are still attached to the
   * network, this method waits up to 45 seconds for them to stop.
   *
   * @param network the id, name or unique id prefix of the network
   * @throws io.swarm4j.model.NotFoundException if there is no such network
   * @throws io.swarm4j.model.ConflictException if the network is still in use
   * @throws io.swarm4j.model.PermissionDeniedException if the network is predefined on the nodes
   */
  void remove(String network);

  /**
   * Removes a network asynchronously. See {@link #remove} for the details and the possible
   * failures.
   *
   * @param network the id, name or unique id prefix of the network
   * @return a stage that completes when the change is committed
   */
  CompletionStage<Void> removeAsync(String network);

  /**
   * Returns a network by its id or name.
   *
   * @param network the id, name or unique id prefix of the network
   * @return the network
   * @throws io.swarm4j.model.NotFoundException if there is no such network
   */
  Network get(String network);

  /** {@return all networks, sorted by name} */
  List<Network> list();

  /**
   * Adds a pool of addresses to a network, which may be in use. Tasks that are waiting for a free
   * address can then start.
   *
   * @param network the id, name or unique id prefix of the network
   * @param pool the addresses to add
   * @return the updated network
   * @throws io.swarm4j.model.NotFoundException if there is no such network
   * @throws io.swarm4j.model.InvalidSpecException if the pool overlaps another pool or a route of a
   *     host
   */
  Network addPool(String network, IpPool pool);

  /**
   * Adds a pool of addresses to a network asynchronously. See {@link #addPool} for the details and
   * the possible failures.
   *
   * @param network the id, name or unique id prefix of the network
   * @param pool the addresses to add
   * @return a stage that completes with the updated network
   */
  CompletionStage<Network> addPoolAsync(String network, IpPool pool);

  /**
   * Returns how full the address pools of a network are. The running time of this method grows with
   * the number of tasks.
   *
   * @param network the id, name or unique id prefix of the network
   * @return the usage of each pool
   * @throws io.swarm4j.model.NotFoundException if there is no such network
   */
  List<PoolUsage> usage(String network);

  /**
   * Returns the services, tasks and nodes that hold the addresses of a network. The running time of
   * this method grows with the number of tasks.
   *
   * @param network the id, name or unique id prefix of the network
   * @return the ids of the holders of each allocated address, in ascending order of address
   * @throws io.swarm4j.model.NotFoundException if there is no such network
   */
  SortedMap<Ip, List<Id>> holders(String network);
}
