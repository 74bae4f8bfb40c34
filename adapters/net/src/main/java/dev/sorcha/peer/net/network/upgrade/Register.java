package dev.sorcha.peer.net.network.upgrade;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The file {@code register.json}, in which the founder of an earlier release kept the members and
 * invitations. It is only read. Migrating means signing what the statements lack, so an interrupted
 * migration continues at the next start, and a downgrade finds the file as it was.
 */
public final class Register {

  /** Used and expired invitations are worth migrating for a month. */
  private static final Duration INVITATIONS_KEPT = Duration.ofDays(30);

  private record Entry(
      String id,
      String name,
      boolean readOnly,
      Instant joined,
      Instant until,
      String invitedBy,
      @Nullable Instant removed,
      String reason) {}

  private record Invited(
      String secretHash,
      String name,
      boolean readOnly,
      Instant created,
      Instant until,
      String by,
      String usedBy) {}

  private record Content(String schema, List<Entry> members, List<Invited> invitations) {}

  private final List<Claim.Admission> admissions = new ArrayList<>();
  private final List<Claim.Invitation> invitations = new ArrayList<>();

  /** The removals and key changes, without signatures. */
  private final List<Removal> removals = new ArrayList<>();

  private Register(Content content) {
    Map<PeerId, PeerId> previous = new HashMap<>();
    for (Entry entry : content.members()) {
      Instant removed = entry.removed();
      if (removed != null) {
        Removal removal =
            new Removal(new PeerId(entry.id()), entry.name(), entry.reason(), removed, "");
        removals.add(removal);
        removal.successor().ifPresent(next -> previous.put(next, removal.peer()));
      }
    }
    Map<String, String> joinedWith = new HashMap<>();
    for (Invited one : content.invitations()) {
      joinedWith.put(one.usedBy(), one.secretHash());
      invitations.add(
          new Claim.Invitation(
              one.secretHash(),
              one.name(),
              one.readOnly(),
              1,
              one.created(),
              one.until(),
              one.by(),
              Optional.empty()));
    }
    for (Entry entry : content.members()) {
      PeerId key = new PeerId(entry.id());
      admissions.add(
          new Claim.Admission(
              key,
              firstKey(key, previous),
              entry.name(),
              entry.readOnly(),
              entry.joined(),
              entry.invitedBy(),
              joinedWith.getOrDefault(entry.id(), ""),
              Optional.ofNullable(previous.get(key)),
              entry.until()));
    }
    // A key that joined twice keeps one hash, so its other invitation would look unused.
    Set<String> used = new HashSet<>();
    content.invitations().stream()
        .filter(one -> !one.usedBy().isEmpty())
        .forEach(one -> used.add(one.secretHash()));
    admissions.forEach(admission -> used.remove(admission.invitation()));
    invitations.removeIf(one -> used.contains(one.secretHash()));
  }

  /** Follows a chain of key changes back to its start. */
  public static PeerId firstKey(PeerId key, Map<PeerId, PeerId> previous) {
    Set<PeerId> visited = new HashSet<>();
    PeerId first = key;
    while (visited.add(first)) {
      first = previous.getOrDefault(first, first);
    }
    return first;
  }

  /** Reads the file, if there is one. */
  public static Optional<Register> read(Path file) throws IOException {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new Register(JsonMapper.shared().readValue(Files.readAllBytes(file), Content.class)));
    } catch (JacksonException | IllegalArgumentException | NullPointerException damaged) {
      String cause =
          damaged instanceof JacksonException json
              ? json.getOriginalMessage()
              : "an entry is incomplete";
      throw new IOException(
          file + " cannot be read: " + cause + " (restore it from a backup)", damaged);
    }
  }

  /** The admissions and invitations that a roster lacks. Admissions come first. */
  public List<Claim> missingClaims(Roster roster, Instant now) {
    List<Claim> missing = new ArrayList<>();
    admissions.stream()
        .filter(one ->
            roster
                .admissionOf(one.key())
                .filter(known -> !known.isAdopted() || one.isAdopted())
                .isEmpty())
        .forEach(missing::add);
    invitations.stream()
        .filter(one -> roster.invitation(one.secretHash()).isEmpty())
        .filter(one -> now.isBefore(one.until().plus(INVITATIONS_KEPT)))
        .forEach(missing::add);
    return missing;
  }

  /** The removals and key changes that a roster lacks, without signatures. */
  public List<Removal> missingRemovals(Roster roster) {
    return removals.stream()
        .filter(one ->
            (one.successor().isPresent()
                    ? roster.removalOf(one.peer())
                    : roster.memberRemovalOf(one.peer()))
                .isEmpty())
        .toList();
  }
}
