package dev.sorcha.peer.base.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * How a starting node becomes a member of a private network: with an invitation, or with the key of
 * the network's authority.
 *
 * @param invitation the line that {@code network invite} printed; a secret
 * @param invitationFile a file with that line
 * @param authorityKey file with the authority's key, with which the node admits itself
 * @param authorityCertificate file with the certificate of that key
 */
public record JoinSettings(
    Optional<String> invitation,
    Optional<Path> invitationFile,
    Optional<Path> authorityKey,
    Optional<Path> authorityCertificate) {

  /** The node joins no network. */
  public static final JoinSettings NONE =
      new JoinSettings(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

  /** A copy in which this invitation replaces any other. */
  public JoinSettings withInvitation(String line) {
    return new JoinSettings(
        Optional.of(line), Optional.empty(), authorityKey, authorityCertificate);
  }

  /** Describes how these settings contradict each other, if they do. */
  public Optional<String> conflict() {
    if (invitation.isPresent() && invitationFile.isPresent()) {
      return Optional.of("Security.Invitation and Security.InvitationFile: set only one of them");
    }
    if (authorityKey.isPresent() != authorityCertificate.isPresent()) {
      return Optional.of(
          "Security.AuthorityKey and Security.AuthorityCertificate: set both of them, or neither");
    }
    if (authorityKey.isPresent() && (invitation.isPresent() || invitationFile.isPresent())) {
      return Optional.of(
          "Security.AuthorityKey: a node with the authority's key needs no invitation (remove one"
              + " of the two)");
    }
    return Optional.empty();
  }

  /** Hides the invitation. */
  @Override
  public String toString() {
    return "JoinSettings[invitationFile=" + invitationFile + ", authorityKey=" + authorityKey + "]";
  }
}
