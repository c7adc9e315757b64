package io.swarm4j.volume.internal;

import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.agent.internal.VolumeManifest;
import io.swarm4j.agent.internal.VolumeReport;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.VolumeId;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Asks a node whether it has a volume now, because the node's regular report may be a minute old.
 * The question is a stored record, so that any manager can ask.
 */
public final class VolumeProbes {
  static final RecordKind<Question> RECORDS =
      RecordKind.of(StoredRecord.RESERVED + "volume-probe", RecordFormat.encoded(Question.class))
          .fromAnyScope();

  /**
   * A stored question.
   *
   * @param exists the node's answer, or null until it arrives
   */
  public record Question(NodeId node, Held volume, @Nullable Boolean exists) {}

  private VolumeProbes() {}

  static String ask(Transaction tx, NodeId node, Held volume) {
    String name =
        tx.revision()
            + "-"
            + VolumeId.of(Objects.toString(volume.scope(), ""), volume.name(), node);
    RECORDS.put(tx, name, new Question(node, volume, null));
    return name;
  }

  /** Returns the questions that a node has yet to answer. */
  public static List<VolumeManifest.Probe> open(State state, NodeId node) {
    return RECORDS.all(state).stream()
        .filter(record -> isOpen(record, node))
        .map(VolumeProbes::probe)
        .toList();
  }

  private static boolean isOpen(StoredRecord record, NodeId node) {
    Question question = RECORDS.read(record);
    return question.node().equals(node) && question.exists() == null;
  }

  private static VolumeManifest.Probe probe(StoredRecord record) {
    return new VolumeManifest.Probe(RECORDS.read(record).volume(), record.meta().version());
  }

  static void answer(Transaction tx, NodeId node, VolumeReport.Answer answer) {
    for (StoredRecord record : List.copyOf(RECORDS.all(tx))) {
      if (isOpen(record, node) && probe(record).equals(answer.probe())) {
        RECORDS.put(
            tx, record.name(), new Question(node, answer.probe().volume(), answer.exists()));
      }
    }
  }

  /** Returns whether the volume exists, or an empty result if the node has not answered. */
  public static Optional<Boolean> answerTo(State state, String question) {
    return Optional.ofNullable(RECORDS.find(state, question))
        .map(RECORDS::read)
        .map(Question::exists);
  }

  /** Deletes a question, and returns its {@linkplain #answerTo answer}. */
  public static Optional<Boolean> take(Transaction tx, String question) {
    Optional<Boolean> answer = answerTo(tx, question);
    RECORDS.delete(tx, question);
    return answer;
  }

  static void forgetAll(Transaction tx) {
    List.copyOf(RECORDS.all(tx)).forEach(record -> tx.delete(record.id()));
  }
}
