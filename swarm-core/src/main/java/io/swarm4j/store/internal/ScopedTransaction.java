package io.swarm4j.store.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Id;
import io.swarm4j.model.Node;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.Scope;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.store.Transaction;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that is confined to one scope. The objects that it creates belong to that scope,
 * and it cannot read or write the objects of other scopes.
 */
final class ScopedTransaction extends StateReader implements Transaction {
  private final StoreTransaction whole;
  private final Confinement rule;

  ScopedTransaction(StoreTransaction whole, Confinement rule) {
    this.whole = whole;
    this.rule = rule;
  }

  StoreTransaction whole() {
    return whole;
  }

  @Override
  public String confinedTo() {
    return rule.scope();
  }

  @Override
  @Nullable ReadSet reads() {
    return whole.reads();
  }

  @Override
  Confinement rule() {
    return rule;
  }

  @Override
  ObjectTables objectTables() {
    return whole.objectTables();
  }

  @Override
  TaskIndex taskIndex() {
    return whole.taskIndex();
  }

  @Override
  public Transaction in(String scope) {
    if (scope.equals(confinedTo())) {
      return this;
    } else if (rule.isTenant()) {
      throw NotFoundException.of("scope", scope);
    }
    return whole.in(scope);
  }

  @Override
  @SuppressWarnings("unchecked") // withMeta returns the type of its receiver.
  public <T extends StoreObject> T put(T object) {
    requireWritable(object);
    StoreObject before = whole.object(object.id());
    if (before != null && rule.visible(before) == null) {
      throw NotFoundException.of("object", object.id().toString());
    } else if (object instanceof Task task && service(task.serviceId()) == null) {
      throw NotFoundException.of("service", task.serviceId().toString());
    }
    return whole.put((T) object.withMeta(object.meta().in(confinedTo())));
  }

  @Override
  public void delete(Id id) {
    StoreObject object = rule.visible(whole.object(id));
    if (object != null) {
      requireWritable(object);
      whole.delete(id);
    }
  }

  private void requireWritable(StoreObject object) {
    if (rule.isTenant()
        && (object instanceof Node || object instanceof Cluster || object instanceof Scope)) {
      throw new PermissionDeniedException(
          "scope " + confinedTo() + " cannot change nodes, scopes or the swarm's settings");
    }
  }

  @Override
  public Instant now() {
    return whole.now();
  }

  @Override
  public int size() {
    return whole.size();
  }

  @Override
  public boolean isFull() {
    return whole.isFull();
  }

  @Override
  public long revision() {
    return whole.revision();
  }
}
