package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.large.OpenBody;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeOutline;
import dev.sorcha.peer.topics.envelope.EnvelopeOutline.Body;
import dev.sorcha.peer.topics.envelope.EnvelopeOutline.Slot;
import dev.sorcha.peer.topics.envelope.InvalidEnvelopeException;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.order.Origin;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the content of rows. It keeps one envelope in memory, or a run of small ones. An envelope
 * above 1 MiB stays on the disk, so read its payloads before opening the next one. One thread uses
 * it.
 */
public final class MessageOpener implements AutoCloseable {

  private static final int MAX_READ_AHEAD_BYTES = 512 << 10;

  private final DeliveryReader reader;
  private final Topics topics;
  private final InstantSource clock;
  private final int maxLoadedBytes;

  private final Map<TxId, Transaction> ahead = new HashMap<>();

  /** The announced rows after those whose envelopes were read. */
  private List<Delivered> unread = List.of();

  private @Nullable Opened current;
  private Optional<OpenBody> file = Optional.empty();

  private record Opened(
      TxId hash, PeerId signer, Origin origin, EnvelopeHeader header, List<Slot> slots) {}

  MessageOpener(DeliveryReader reader, Topics topics, InstantSource clock, int maxLoadedBytes) {
    this.reader = reader;
    this.topics = topics;
    this.clock = clock;
    this.maxLoadedBytes = maxLoadedBytes;
  }

  /**
   * Announces the rows for the next calls of {@link #next}. It then reads several envelopes at
   * once, while they are small. Each would otherwise cost a turn of the store's thread, and a
   * reader that has fallen behind on a busy node would stay behind.
   */
  public void readAhead(List<Delivered> rows) {
    unread = rows;
  }

  /** Takes the first run of envelopes from the unread rows. A large one is left to its own read. */
  private void readRun() {
    List<TxId> ids = new ArrayList<>();
    long sequence = 0;
    long bytes = 0;
    int taken = 0;
    for (Delivered row : unread) {
      IndexEntry entry = row.message().orElseThrow();
      if (entry.sequence() != sequence) {
        bytes += entry.sizeBytes();
        if (taken > 0 && bytes > MAX_READ_AHEAD_BYTES) {
          break;
        }
        if (bytes <= MAX_READ_AHEAD_BYTES) {
          ids.add(entry.hash());
        }
        sequence = entry.sequence();
      }
      taken++;
    }
    unread = unread.subList(taken, unread.size());
    ahead.clear();
    reader.findStored(ids).forEach(body -> ahead.put(body.id(), body));
  }

  /**
   * Returns what to write for a row, as the reader's {@link Gate} decides: its message, a notice,
   * or nothing.
   *
   * @throws ApiException with the reason if the stream must end
   */
  public Optional<OpenedMessage> next(Feed feed, Delivered row) {
    if (!unread.isEmpty() && unread.getFirst().sequence() == row.sequence()) {
      readRun();
    }
    Optional<OpenedMessage> message = open(row, feed.deliveries(row));
    if (message.isEmpty()) {
      feed.requireUndamaged(row);
    }
    return message.flatMap(feed::admit);
  }

  /** Returns the message of a row; empty if neither this node nor a linked peer has its bytes. */
  public Optional<OpenedMessage> open(Delivered row, int deliveries) {
    return LargeEnvelope.unlessGone(() -> read(row, deliveries, true));
  }

  /** Like {@link #open}, but it neither asks peers nor waits for a body that is missing. */
  public Optional<OpenedMessage> openStored(IndexEntry entry, long position) {
    return LargeEnvelope.unlessGone(() -> read(Delivered.of(entry, position), 0, false));
  }

  private Optional<OpenedMessage> read(Delivered row, int deliveries, boolean mayRecover) {
    IndexEntry entry = row.message().orElseThrow();
    Opened envelope =
        current != null && current.hash().equals(entry.hash()) ? current : load(entry, mayRecover);
    if (envelope == null) {
      return Optional.empty();
    }
    int index = (int) (row.sequence() - entry.first());
    Slot slot = envelope.slots().get(index);
    Body body = slot.body().get();
    if (entry.sizeBytes() > Frame.MAX_WHOLE && body.payload().size() <= maxLoadedBytes) {
      body = body.loaded();
    }
    // The clock asks every link, which a message without a deadline need not pay for.
    boolean isExpired =
        body.marks().expiresAt() != 0
            && body.marks().isExpired(envelope.header().time(), clock.millis());
    return Optional.of(
        new OpenedMessage(
            row,
            entry,
            envelope.origin(),
            envelope.header(),
            index,
            slot.application(),
            slot.requestId(),
            slot.requestIndex(),
            body,
            deliveries,
            isExpired,
            Optional.empty()));
  }

  private @Nullable Opened load(IndexEntry entry, boolean mayRecover) {
    close();
    if (entry.sizeBytes() > Frame.MAX_WHOLE) {
      file = reader.openBody(entry.hash());
      current =
          LargeEnvelope.open(entry, file, reader, topics, mayRecover)
              .map(bytes -> unpack(entry, EnvelopeOutline.scan(bytes)))
              .orElse(null);
      return current;
    }
    Optional<Transaction> body =
        Optional.ofNullable(ahead.remove(entry.hash()))
            .or(() -> reader.findStored(entry.hash()))
            .or(() -> Backend.read(() -> topics.copyOf(entry)))
            .or(() -> mayRecover ? reader.recover(entry.hash()) : Optional.empty());
    try {
      // The hash proves that these are the bytes whose signature the indexer has checked.
      current =
          body.isEmpty()
              ? null
              : unpack(entry, EnvelopeOutline.of(Envelope.parse(body.get().bytes())));
      return current;
    } catch (InvalidEnvelopeException mismatch) {
      throw new IllegalStateException("the topic index names no envelope: " + entry, mismatch);
    }
  }

  private Opened unpack(IndexEntry entry, EnvelopeOutline envelope) {
    return new Opened(
        entry.hash(),
        envelope.key(),
        topics.originOf(envelope.key()).in(envelope.header().topic()),
        envelope.header(),
        envelope.slots());
  }

  /** The key that signed the message that was opened last. */
  PeerId signer() {
    return Objects.requireNonNull(current).signer();
  }

  /** Frees the envelope. The opener can be used again. */
  @Override
  public void close() {
    current = null;
    file.ifPresent(OpenBody::close);
    file = Optional.empty();
  }
}
