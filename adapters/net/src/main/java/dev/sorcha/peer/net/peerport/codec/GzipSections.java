package dev.sorcha.peer.net.peerport.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import dev.sorcha.peer.core.model.Transaction;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The parts of a message that are compressed independently of each other. TLS does not hide
 * lengths, so a publisher that shared a section with another could test guesses about its data.
 *
 * @param starts the offset of each section but the first, ascending
 */
public record GzipSections(List<Integer> starts) {

  /** The whole message is one section. */
  public static final GzipSections ONE = new GzipSections(List.of());

  public GzipSections {
    starts = List.copyOf(starts);
  }

  /**
   * Divides an encoded frame. Consecutive bodies share a section only if they are known to have the
   * same publisher.
   *
   * @param frame a {@code LinkFrame} whose content begins with one field for each of the bodies
   */
  public static GzipSections of(
      ByteString frame,
      List<Transaction> bodies,
      Function<Transaction, Optional<String>> publishers) {
    if (bodies.size() < 2) {
      return ONE;
    }
    List<Integer> starts = new ArrayList<>();
    try {
      CodedInputStream in = frame.newCodedInput();
      // The tag and the length of the content.
      in.readTag();
      in.readRawVarint32();
      Optional<String> previous = publishers.apply(bodies.getFirst());
      for (Transaction body : bodies.subList(1, bodies.size())) {
        in.skipField(in.readTag());
        Optional<String> publisher = publishers.apply(body);
        if (publisher.isEmpty() || !publisher.equals(previous)) {
          starts.add(in.getTotalBytesRead());
        }
        previous = publisher;
      }
    } catch (IOException ownFrame) {
      throw new UncheckedIOException(ownFrame);
    }
    return new GzipSections(starts);
  }

  /**
   * Returns the sections of another message, which ends with a range of this one.
   *
   * @param from the first offset of the range
   * @param to the offset after the range
   */
  public GzipSections movedTo(int messageBytes, int from, int to) {
    return starts.isEmpty()
        ? this
        : new GzipSections(
            starts.stream()
                .filter(start -> start > from && start < to)
                .map(start -> messageBytes - (to - start))
                .toList());
  }
}
