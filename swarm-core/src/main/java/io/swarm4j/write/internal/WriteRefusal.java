package io.swarm4j.write.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.internal.StoredKind;
import java.util.Locale;

/**
 * The reason why a write was refused.
 *
 * @param check the {@linkplain WriteCheck#label label} of the check. It is text, so that a follower
 *     can report a check that only a newer leader has
 * @param subject the kind and name of an object that the request wrote or read
 */
public record WriteRefusal(String check, String subject) {

  /** Returns the refusal of a transaction because the data behind {@code premise} has changed. */
  public static WriteRefusal of(Premise premise) {
    Premise.Key key = premise.key();
    String subject =
        switch (key.type()) {
          case RECORD -> "record " + key.kind() + "/" + key.name();
          case LIST -> "the list of the records of kind " + key.kind();
          default -> key.type().name().toLowerCase(Locale.ROOT) + " " + key.name();
        };
    return new WriteRefusal(WriteCheck.TRANSACTION_READ_CHANGED.label(), subject);
  }

  static String describe(StoreObject object) {
    if (object instanceof StoredRecord record) {
      return "record " + record.kind() + "/" + record.name();
    }
    StoredKind kind = StoredKind.of(object.id());
    String name = object instanceof Node node ? node.hostname() : kind.nameOf(object);
    return kind.name().toLowerCase(Locale.ROOT) + " " + (name == null ? object.id() : name);
  }

  /** Returns the clause with which an error describes the refusal of a request's last attempt. */
  public String ofLastAttempt() {
    return "the check " + check + " refused the last attempt because of " + subject;
  }
}
