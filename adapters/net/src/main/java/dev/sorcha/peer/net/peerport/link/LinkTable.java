package dev.sorcha.peer.net.peerport.link;

import dev.sorcha.peer.base.loop.ClockSteps;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.net.peerport.fragments.InterruptedFrames;
import dev.sorcha.peer.net.peerport.limits.ConnectionLimiter;
import dev.sorcha.peer.wire.communication.PeerMessage;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The open links by their number. The core bounds the links that are ready and those per peer.
 * {@link ConnectionLimiter} bounds connections, whose links have two seconds for a hello.
 */
public final class LinkTable {

  private final ConcurrentHashMap<Long, LinkStream> links = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();
  private final InterruptedFrames interrupted = new InterruptedFrames();
  private final boolean wantsPacing;

  /** Only the loop's thread uses it. */
  private final ClockSteps steps;

  /** This node's certificate, if it has been renewed since the start. */
  private volatile Optional<PeerMessage> renewed = Optional.empty();

  /** The links with bodies that wait for the end of the batch. Only the loop's thread uses it. */
  private final LinkedHashSet<LinkStream> gathering = new LinkedHashSet<>();

  /**
   * @param wantsPacing whether this node has priority topics, for which its links must be paced
   */
  public LinkTable(boolean wantsPacing) {
    this(wantsPacing, InstantSource.system());
  }

  LinkTable(boolean wantsPacing, InstantSource wallClock) {
    this.wantsPacing = wantsPacing;
    Instant start = wallClock.instant();
    long startNanos = System.nanoTime();
    this.steps = new ClockSteps(() -> start.plusNanos(System.nanoTime() - startNanos), wallClock);
  }

  LinkId nextId() {
    return new LinkId(numbers.incrementAndGet());
  }

  /** Adds a link. It continues the frames that other links to its peer, even open ones, began. */
  void add(LinkStream link) {
    if (wantsPacing) {
      link.askForPacing();
    }
    interrupted.restore(link.peer(), link.fragments());
    othersToPeerOf(link).forEach(other -> link.fragments().inherit(other.fragments()));
    links.put(link.id().value(), link);
  }

  void remove(LinkStream link) {
    links.remove(link.id().value());
    if (link.fragments().bytes() > 0) {
      if (othersToPeerOf(link).findAny().isEmpty()) {
        interrupted.keep(link.peer(), link.fragments());
      }
      link.dropFragments();
    }
  }

  private Stream<LinkStream> othersToPeerOf(LinkStream link) {
    return links.values().stream()
        .filter(other -> other != link && other.peer().equals(link.peer()));
  }

  /** The median offset from the clocks of peers that sent their time, other than leaves. */
  public ClockOffset clockOffset() {
    long[] ahead =
        links.values().stream()
            .flatMapToLong(link -> link.clockAheadMillis().stream())
            .sorted()
            .toArray();
    return new ClockOffset(
        ahead.length == 0 ? Optional.empty() : Optional.of(Duration.ofMillis(median(ahead))),
        ahead.length);
  }

  /** Of an even number of values, any between the middle two is a median: takes the mildest. */
  private static long median(long[] sorted) {
    return Math.clamp(0, sorted[(sorted.length - 1) / 2], sorted[sorted.length / 2]);
  }

  /**
   * Sends a frame. A frame for a closed link is dropped: its LinkDown is on the way to the core.
   */
  public void send(LinkId id, Dialect dialect, Frame frame) {
    LinkStream link = links.get(id.value());
    if (link != null) {
      link.send(dialect, frame);
      if (frame instanceof Frame.Body) {
        gathering.add(link);
      } else if (frame instanceof Frame.Hello) {
        renewed.ifPresent(link::showCertificate);
      }
    }
  }

  public void sendWithPriority(LinkId id, Frame frame) {
    Optional.ofNullable(links.get(id.value())).ifPresent(link -> link.sendWithPriority(frame));
  }

  /**
   * Shows a renewed certificate on every link. Later links get it after their hello, because their
   * TLS handshake may have come before the renewal.
   */
  public void showCertificate(PeerMessage certificate) {
    renewed = Optional.of(certificate);
    links.values().forEach(link -> link.showCertificate(certificate));
  }

  /** Tells every linked peer of the revocation lists that are new since the last call. */
  public void offerLists() {
    links.values().forEach(LinkStream::offerLists);
  }

  /** Ends a batch. */
  public void flush() {
    if (steps.poll().isPresent()) {
      // Peers would otherwise judge deadlines by the old time until the next ping.
      links.values().forEach(LinkStream::tellTime);
    }
    while (!gathering.isEmpty()) {
      gathering.removeFirst().flush();
    }
  }

  public void finish(LinkId id) {
    flush();
    Optional.ofNullable(links.get(id.value())).ifPresent(LinkStream::finish);
  }

  /** Ends all links at once. */
  public void abortAll(String reason) {
    links.values().forEach(link -> link.abort(reason));
  }
}
