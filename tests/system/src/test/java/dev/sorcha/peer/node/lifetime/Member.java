package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A node with the files of a private network, and what the test knows about its member. */
final class Member {

  final Node host;

  /** The first key of the member whose files it has. */
  final PeerId id;

  /** Whether it ignores removals and accepts every peer, as a thief's machine would. */
  boolean hostile;

  /** Whether it has run with a copy of a key that its member has since replaced. */
  boolean hasReplacedKey;

  /** Whether its operator has stopped it. A node that a fault has stopped starts by itself. */
  boolean isStopped;

  /** Whether its disk is gone. It starts again only if it is restored. */
  boolean destroyed;

  /** The addresses that its operator has given with {@code --bootstrap}. */
  List<PeerAddress> bootstrap = List.of();

  Optional<PeerId> keyInBackup = Optional.empty();

  private final Members members;
  private @Nullable MemberRun run;

  Member(Members members, Node host, PeerId id) {
    this.members = members;
    this.host = host;
    this.id = id;
  }

  /** Reads the files at a start, which gives the node its present key. */
  MemberRun open() throws IOException {
    run = new MemberRun(members, this);
    host.id = run.id();
    members.ledger.onKey(host.id, id);
    return run;
  }

  boolean isRunning() {
    return host.running().isPresent();
  }

  /** Whether its files say that its member is removed or its key is retired. */
  boolean holdsItsOwnRemoval() {
    return members.ledger.mustRefuse(node(), this);
  }

  /** Whether an operator had removed its member at a time of the simulation. */
  boolean wasRemovedBy(long nanos) {
    return members.ledger.removedAt(id) <= nanos;
  }

  MemberRun node() {
    return Objects.requireNonNull(run, host.name);
  }

  PeerAddress address() {
    return host.address;
  }

  Path dataDir() {
    return host.disk.folder;
  }

  @Override
  public String toString() {
    return host.name;
  }
}
