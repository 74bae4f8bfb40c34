package dev.sorcha.peer.net.network;

import dev.sorcha.peer.core.model.PeerId;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Checks that the authority can be reached, so that its loss is noticed long before a certificate
 * needs it. A link is proof enough, and so is a relay's link. Without either, the member calls it.
 * Only {@link #outage} is thread-safe.
 */
final class AuthorityWatch {

  /** The longest pause between two looks at this node's links. */
  private static final Duration MAX_LOOK_PAUSE = Duration.ofSeconds(10);

  /** The longest pause between two calls. A thousand members then make about one per second. */
  private static final Duration MAX_CALL_PAUSE = Duration.ofMinutes(15);

  /** The same while the authority does not answer. */
  private static final Duration MAX_RETRY_PAUSE = Duration.ofMinutes(1);

  /** An uninterrupted series of failed checks, and the reason for the last one. */
  record Outage(PeerId authority, Instant since, String reason) {}

  private final MemberState state;
  private final MemberClient contacts;
  private final AuthoritySearch search;
  private final RetryTimer nextLook = new RetryTimer();
  private final RetryTimer nextCall = new RetryTimer();
  private boolean started;
  private volatile Optional<Outage> outage = Optional.empty();

  AuthorityWatch(MemberState state, MemberClient contacts, AuthoritySearch search) {
    this.state = state;
    this.contacts = contacts;
    this.search = search;
  }

  /** The present authority's outage. That of an earlier authority does not count. */
  Optional<Outage> outage() {
    return outage.filter(one -> one.authority().equals(state.authority()));
  }

  /**
   * Checks the authority if that is due.
   *
   * @param issues whether this node does the authority's work itself
   * @return whether an outage has ended
   */
  boolean check(boolean issues, Instant now) throws IOException {
    Duration usual = state.about().lifetime().dividedBy(100);
    if (!nextLook.isOver(now)) {
      return false;
    }
    nextLook.pause(now, usual, MAX_LOOK_PAUSE);
    List<MemberClient.Peer> peers = contacts.peers();
    PeerId authority = state.authority();
    boolean hadOutage = outage.isPresent();
    if (issues || peers.stream().anyMatch(one -> one.linked() && one.id().equals(authority))) {
      outage = Optional.empty();
      nextCall.reset();
    } else if (started && (nextCall.isOver(now) || (hadOutage && outage().isEmpty()))) {
      call(peers.stream().noneMatch(MemberClient.Peer::linked), now);
      nextCall.pause(now, usual, outage.isPresent() ? MAX_RETRY_PAUSE : MAX_CALL_PAUSE);
    } else if (hadOutage
        && peers.stream().anyMatch(MemberClient.Peer::linked)
        && contacts.isRelayed(authority)) {
      // After a start, a call may fail seconds before both links of a relay are up.
      outage = Optional.empty();
      nextCall.pause(now, usual, MAX_CALL_PAUSE);
    }
    // The first look is too early to miss a link.
    started = true;
    search.remember(peers);
    return hadOutage && outage.isEmpty();
  }

  /** Forgets the outage, which the former time may have caused and has dated. */
  void onClockStepped() {
    outage = Optional.empty();
    nextCall.reset();
    started = false;
  }

  private void call(boolean isolated, Instant now) {
    try {
      if (!contacts.isRelayed(state.authority())) {
        var _ = search.call(contacts::locate, isolated);
      }
      outage = Optional.empty();
    } catch (Issuer.RefusedException answered) {
      outage = Optional.empty();
    } catch (IOException silent) {
      Instant since = outage().map(Outage::since).orElse(now);
      outage =
          Optional.of(new Outage(state.authority(), since, String.valueOf(silent.getMessage())));
    }
  }
}
