package dev.sorcha.peer.api;

import dev.sorcha.peer.api.service.admin.NetworkAdmin;
import dev.sorcha.peer.base.facts.InvitationStatus;
import dev.sorcha.peer.base.facts.MemberRow;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.RightsEdit;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The administration of a node without a private network. */
final class NoNetwork implements NetworkAdmin {

  @Override
  public View view() {
    return new View("", "open", Optional.empty(), Optional.empty(), false, 0, "", Optional.empty());
  }

  @Override
  public List<MemberRow> members() {
    return List.of();
  }

  @Override
  public List<InvitationStatus> invitations() {
    return List.of();
  }

  @Override
  public Optional<Instant> recentRestore() {
    return Optional.empty();
  }

  @Override
  public Replacement inviteReplacement(String who, Duration valid, List<PeerAddress> at, String by)
      throws NotPossibleException {
    throw refusal();
  }

  @Override
  public String invite(
      String name, boolean readOnly, int uses, Duration valid, List<PeerAddress> at, String by)
      throws NotPossibleException {
    throw refusal();
  }

  @Override
  public List<InvitationStatus> withdraw(String which, String by) throws NotPossibleException {
    throw refusal();
  }

  @Override
  public void takeOver(String key, String passphrase, List<PeerAddress> at, String by)
      throws NotPossibleException {
    throw refusal();
  }

  @Override
  public String inviteLeaves(
      String name, LeafRights rights, int uses, Duration valid, List<PeerAddress> at, String by)
      throws NotPossibleException {
    throw refusal();
  }

  @Override
  public ChangedRights changeRights(String who, RightsEdit edit, String by)
      throws NotPossibleException {
    throw refusal();
  }

  @Override
  public void renewRoot(String by) throws NotPossibleException {
    throw refusal();
  }

  @Override
  public MemberRow remove(String who, String reason, String by) throws NotPossibleException {
    throw refusal();
  }

  @Override
  public PeerId changeKey() throws NotPossibleException {
    throw refusal();
  }

  @Override
  public boolean isMember(PeerId peer) {
    return false;
  }

  @Override
  public List<String> statements() {
    return List.of();
  }

  @Override
  public void addStatements(List<String> signed) {}

  private static NotPossibleException refusal() {
    return new NotPossibleException("this node belongs to no private network");
  }
}
