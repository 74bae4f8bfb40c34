package dev.sorcha.peer.net.network;

import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.net.network.upgrade.Register;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What a restore means for a node that admits members, read from its folder before it starts.
 *
 * @param withdrawn the open invitations, which the node withdraws before it admits anybody
 */
public record RestoredAuthority(List<Roster.Invitation> withdrawn) {
  public RestoredAuthority {
    withdrawn = List.copyOf(withdrawn);
  }

  /** Empty unless the folder is that of the authority, or of a node that has admitted itself. */
  public static Optional<RestoredAuthority> of(Path dataDir, Instant now) throws IOException {
    Optional<PrivateNetwork> found = PrivateNetwork.of(dataDir);
    if (found.isEmpty()) {
      return Optional.empty();
    }
    PrivateNetwork network = found.get();
    MemberState state = new MemberState(network, network.statements(), new MemberListener() {});
    if (!state.isAuthority() && state.selfAdmission(state.self()).isEmpty()) {
      return Optional.empty();
    }
    Roster roster =
        new AuthorityTasks(
                state,
                new AuthorityKey(network, Optional.empty(), ""),
                new Adoptions(state),
                Register.read(network.registerFile()),
                RestoreMark.read(network, state.roster(), now))
            .preview(now);
    return Optional.of(new RestoredAuthority(new InvitationRules(roster, now).open(_ -> true)));
  }
}
