package dev.sorcha.peer.net.network;

import dev.sorcha.peer.base.files.PrivateFile;
import dev.sorcha.peer.core.members.Roster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records that a member's folder came from a backup, which cannot show who has used an invitation
 * since. The file has the time of the restore, and then the hashes of the invitations that the node
 * has made afterwards. Only those may admit anybody.
 *
 * <p>The mark stays, because an invitation from after the backup can arrive from another member at
 * any time, and without its uses. Backups leave it out. It is thread-safe.
 */
public final class RestoreMark {

  /** The time, and a line of 65 bytes for each open invitation. */
  private static final int MAX_BYTES = (InvitationRules.MAX_OPEN + 2) * 65;

  private final Path file;

  /** Only the {@link Issuer} replaces these two, under its lock. */
  private volatile Optional<Instant> restoredAt;

  private volatile List<String> madeSince;

  private RestoreMark(Path file, Optional<Instant> restoredAt, List<String> madeSince) {
    this.file = file;
    this.restoredAt = restoredAt;
    this.madeSince = madeSince;
  }

  /** Whether the folder has a mark. */
  public static boolean exists(PrivateNetwork network) {
    return Files.exists(network.restoreMarkFile());
  }

  /**
   * Marks a folder as restored, and begins its {@link RestoreWait}. Call it before the member is
   * opened.
   */
  public static void write(PrivateNetwork network, Roster roster, Instant now) throws IOException {
    RestoreWait.begin(network);
    PrivateFile.write(network.restoreMarkFile(), latest(roster, now) + "\n");
  }

  /** Marks the folder of a running member as restored. */
  void renew(Roster roster, Instant now) throws IOException {
    madeSince = List.of();
    restoredAt = Optional.of(latest(roster, now));
    PrivateFile.write(file, restoredAt.get() + "\n");
  }

  /** A clock that is behind must not make the backup's invitations look new. */
  private static Instant latest(Roster roster, Instant now) {
    return roster.invitations().stream()
        .map(one -> one.terms().created())
        .reduce(now, BinaryOperator.maxBy(Instant::compareTo));
  }

  /** Reads the mark. A damaged one counts as a restore that has just happened. */
  static RestoreMark read(PrivateNetwork network, Roster roster, Instant now) {
    Path file = network.restoreMarkFile();
    if (!exists(network)) {
      return new RestoreMark(file, Optional.empty(), List.of());
    }
    try (InputStream in = Files.newInputStream(file)) {
      List<String> lines =
          List.of(new String(in.readNBytes(MAX_BYTES), StandardCharsets.US_ASCII).split("\n", -1));
      return new RestoreMark(
          file, Optional.of(Instant.parse(lines.getFirst())), lines.subList(1, lines.size()));
    } catch (IOException | DateTimeException damaged) {
      return new RestoreMark(file, Optional.of(latest(roster, now)), List.of());
    }
  }

  /** The time of the first start after the restore; empty if the folder was never restored. */
  Optional<Instant> restoredAt() {
    return restoredAt;
  }

  /** Whether this node may have forgotten uses of an invitation that it has made. */
  boolean distrusts(Roster.Invitation invitation) {
    return restoredAt.isPresent()
        && InvitationRules.isUnspent(invitation)
        && !madeSince.contains(invitation.terms().secretHash());
  }

  /** The invitations to withdraw. The date spares the later ones of other nodes with the key. */
  List<Roster.Invitation> toWithdraw(InvitationRules rules) {
    return restoredAt.stream()
        .flatMap(at -> rules.unsettled().stream().filter(one -> !one.terms().created().isAfter(at)))
        .filter(this::distrusts)
        .toList();
  }

  /** Records a new invitation before it is signed, and forgets those that need no record. */
  void recordInvitation(String secretHash, InvitationRules rules) throws IOException {
    if (restoredAt.isEmpty()) {
      return;
    }
    List<String> kept = new ArrayList<>(List.of(secretHash));
    Stream.concat(rules.open(_ -> true).stream(), rules.unsettled().reversed().stream())
        .map(one -> one.terms().secretHash())
        .filter(madeSince::contains)
        .distinct()
        .limit(InvitationRules.MAX_OPEN)
        .forEach(kept::add);
    PrivateFile.write(
        file, kept.stream().collect(Collectors.joining("\n", restoredAt.get() + "\n", "\n")));
    madeSince = List.copyOf(kept);
  }
}
