package dev.sorcha.peer.base.loop;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.Transaction;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Remembers the last inputs, which the loop logs if the core fails.
 *
 * <p>The stored state, and an input with a body above {@value #SMALL} bytes, are kept only as text.
 * Remembered bodies would outlive the young generation of the heap and wait there for a full
 * collection. Chunks of large bodies are kept, at most 3 MiB, because the store has the newest in
 * memory, too.
 */
final class FlightRecorder {

  private static final int CAPACITY = 50;

  /**
   * Most bytes of bodies that an input may hold to be kept unchanged. A guess: 800 KiB in all,
   * without chunks.
   */
  private static final int SMALL = 16 << 10;

  private final ArrayDeque<Object> inputs = new ArrayDeque<>(CAPACITY);

  void record(Input input) {
    if (inputs.size() == CAPACITY) {
      inputs.removeFirst();
    }
    inputs.addLast(isLarge(input) ? text(input) : input);
  }

  /** A busy node gets many long pushes, so their text names only the first and the last body. */
  private static String text(Input input) {
    if (input instanceof Input.FrameArrived(var link, Frame.Push(var bodies, _), _)) {
      return link
          + " pushed "
          + bodies.size()
          + " bodies from "
          + bodies.getFirst().transaction()
          + " to "
          + bodies.getLast().transaction();
    }
    if (input instanceof Input.SubmittedBatch batch) {
      return batch.application() + " submitted " + batch.transactions().size() + " transactions";
    }
    return input.toString();
  }

  /** The remembered inputs or their texts, oldest first. */
  List<Object> last() {
    return List.copyOf(inputs);
  }

  private static boolean isLarge(Input input) {
    return switch (input) {
      case Input.Started _ -> true;
      case Input.Submitted(var body, var application, _, _, var replyTo, _) -> isLarge(body);
      case Input.SubmittedBatch _ -> true;
      case Input.Loaded(var id, var body, var reader) ->
          body.filter(FlightRecorder::isLarge).isPresent();
      case Input.BodiesLoaded _, Input.SpillAnswered _ -> true;
      case Input.FrameArrived(var link, Frame.Body(var claimed, var body), var ours) ->
          isLarge(body);
      case Input.FrameArrived(var link, Frame.Push push, var ours) -> isLarge(push);
      case Input.Answered(var from, Response.Found found) -> isLarge(found.transaction());
      default -> false;
    };
  }

  private static boolean isLarge(Frame.Push push) {
    long bytes = 0;
    for (Pushed entry : push.entries()) {
      bytes += entry.transaction().size();
    }
    return bytes > SMALL;
  }

  private static boolean isLarge(Transaction body) {
    return body.size() > SMALL;
  }
}
