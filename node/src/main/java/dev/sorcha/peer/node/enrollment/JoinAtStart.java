package dev.sorcha.peer.node.enrollment;

import dev.sorcha.peer.base.config.JoinSettings;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.base.lifecycle.StageException;
import dev.sorcha.peer.base.lifecycle.StageLog;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.network.Invitation;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.net.network.SeenInvitations;
import dev.sorcha.peer.net.network.authority.Authority;
import dev.sorcha.peer.net.network.authority.RootCertificates;
import dev.sorcha.peer.node.datadir.StartFiles;
import dev.sorcha.peer.node.enrollment.JoinException.Reason;
import dev.sorcha.peer.node.enrollment.Joining.Standing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * The stage {@value #STAGE} of a start, which acts on the {@link JoinSettings}. They usually stay
 * in the configuration, so a valid member starts even if its invitation is old or its authority is
 * down. A node that was told to join never starts without a membership.
 */
public final class JoinAtStart {

  static final String STAGE = "join";

  private JoinAtStart() {}

  /**
   * Makes one attempt.
   *
   * @param dataDir locked by the caller
   * @throws StageException with exit code 75 if a later attempt may succeed, and otherwise 78
   */
  public static void run(Path dataDir, NodeSettings settings, InstantSource clock, StageLog log)
      throws StageException {
    JoinSettings join = settings.security().join();
    if (join.equals(JoinSettings.NONE)) {
      return;
    }
    try {
      var _ = check(dataDir, settings.security());
      Joining joining = new Joining(dataDir, settings.security(), clock);
      if (join.authorityKey().isPresent()) {
        withAuthorityKey(joining, settings.name(), join, log);
        return;
      }
      Optional<String> line = invitation(join, joining.standing() != Standing.NOT_A_MEMBER);
      if (line.isPresent()) {
        withInvitation(dataDir, joining, Joining.parse(line.get()), log);
      }
    } catch (IOException failed) {
      boolean temporary = failed instanceof JoinException it && it.reason() == Reason.UNREACHABLE;
      throw new StageException(
          STAGE, temporary ? StageException.TEMPORARY : StageException.CONFIGURATION, failed);
    }
  }

  /**
   * Refuses what is wrong whatever the authority would answer. It writes nothing.
   *
   * @return whether the node has yet to become a member
   */
  public static boolean check(Path dataDir, SecuritySettings settings) throws IOException {
    JoinSettings join = settings.join();
    if (join.equals(JoinSettings.NONE)) {
      return false;
    }
    Optional<String> conflict = join.conflict();
    if (conflict.isPresent()) {
      throw new IOException(conflict.get());
    }
    Optional<PrivateNetwork> network = PrivateNetwork.of(dataDir);
    if (join.authorityKey().isPresent()) {
      for (Path file :
          List.of(join.authorityKey().get(), join.authorityCertificate().orElseThrow())) {
        if (!Files.isReadable(file)) {
          throw new IOException(
              file
                  + " does not exist or cannot be read (correct Security.AuthorityKey and"
                  + " Security.AuthorityCertificate)");
        }
      }
      X509Certificate root =
          KeyFiles.readCertificates(join.authorityCertificate().orElseThrow()).getFirst();
      var _ =
          Authority.open(
              RootCertificates.networkOf(root),
              join.authorityKey().get(),
              root,
              settings.caPassphrase().toCharArray());
    } else {
      Optional<String> line =
          invitation(join, network.isPresent() || StartFiles.haveSuccessors(dataDir));
      if (line.isPresent()) {
        Joining.requireCompatible(network, settings, Joining.parse(line.get()).network());
      }
    }
    return network.isEmpty();
  }

  /** Returns the configured invitation. A member's operator may have deleted its file. */
  private static Optional<String> invitation(JoinSettings join, boolean member) throws IOException {
    if (join.invitationFile().isEmpty()) {
      return join.invitation();
    }
    Path file = join.invitationFile().get();
    if (member && Files.notExists(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(Invitation.read(file)).filter(text -> !(member && text.isBlank()));
    } catch (IOException unreadable) {
      throw new IOException("Security.InvitationFile: " + unreadable.getMessage(), unreadable);
    }
  }

  private static void withAuthorityKey(
      Joining joining, String name, JoinSettings join, StageLog log) throws IOException {
    Networks.Joined joined =
        joining.admitSelf(
            name, join.authorityKey().orElseThrow(), join.authorityCertificate().orElseThrow());
    if (joining.standing() == Standing.REMOVED) {
      log.stage(
          STAGE,
          "none",
          "this node was removed from network %s and does not admit itself again: use an invitation, or an empty data folder"
              .formatted(joined.network()));
    } else {
      log.stage(STAGE, "ok", "member of network " + joined.network() + ": " + joined.detail());
    }
  }

  private static void withInvitation(
      Path dataDir, Joining joining, Invitation invitation, StageLog log) throws IOException {
    joining.requireCompatible(invitation.network());
    String member = "member of network " + invitation.network();
    Standing standing = joining.standing();
    SeenInvitations recorded = SeenInvitations.of(dataDir);
    boolean seen = recorded.contains(invitation);
    if (seen && standing == Standing.VALID) {
      log.stage(STAGE, "ok", member);
    } else if (seen && standing == Standing.EXPIRED) {
      log.stage(
          STAGE,
          "none",
          member
              + ", but its certificate has expired: if the renewal is refused, start with a new"
              + " invitation");
    } else if (seen && standing == Standing.REMOVED) {
      log.stage(
          STAGE,
          "none",
          "this node was removed from network %s and does not use its old invitation again: start with a new one"
              .formatted(invitation.network()));
    } else {
      try {
        log.stage(STAGE, "ok", member + ": " + joining.join(invitation).detail());
      } catch (JoinException failed) {
        // Without a record, this may be the invitation with which the node once joined. The node
        // then starts as it would have with a record.
        String state =
            switch (standing) {
              case VALID -> "the node keeps its membership";
              case EXPIRED -> "the node's certificate has expired";
              case REMOVED -> "this node was removed from its network";
              case NOT_A_MEMBER, KEY_REPLACED -> throw failed;
            };
        if (standing != Standing.VALID && !recorded.isEmpty()) {
          throw failed;
        }
        log.stage(
            STAGE, "none", state + ", and the invitation was not used: " + failed.getMessage());
      }
    }
  }
}
