package dev.sorcha.peer.node.enrollment;

import dev.sorcha.peer.base.config.Purpose;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.network.Founding;
import dev.sorcha.peer.net.network.Invitation;
import dev.sorcha.peer.net.network.JoinRequestId;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.net.network.SeenInvitations;
import dev.sorcha.peer.net.network.StagedMembership;
import dev.sorcha.peer.net.network.authority.Authority;
import dev.sorcha.peer.net.network.authority.RootCertificates;
import dev.sorcha.peer.net.network.authority.StatementStore;
import dev.sorcha.peer.net.peerport.membership.MembershipClient;
import dev.sorcha.peer.net.peerport.membership.MembershipHandler;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.net.trust.NetworkSetup;
import dev.sorcha.peer.node.datadir.PurposeFile;
import dev.sorcha.peer.node.enrollment.JoinException.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * One attempt to make the node of a locked data folder a member of a private network.
 *
 * <p>A member cannot tell by itself whether it needs an invitation: it may have been removed while
 * it was off, or its network may have been created anew under the same name. It therefore first
 * asks the inviting node to renew its certificate, and uses the invitation only if that is refused.
 * It keeps its key unless the authority refuses that key, because it was removed or another member
 * has it.
 */
public final class Joining {

  /** What the data folder says about the node's membership. */
  enum Standing {
    NOT_A_MEMBER,
    VALID,
    EXPIRED,
    REMOVED,
    /** The member's certificate is for another key than the node has now. */
    KEY_REPLACED
  }

  private interface Request {
    MembershipHandler.Membership send(MembershipClient client)
        throws IOException, MembershipHandler.RefusedException;
  }

  private final Path dataDir;
  private final SecuritySettings settings;
  private final InstantSource clock;
  private final NodeIdentity identity;
  private final Optional<PrivateNetwork> network;
  private final Standing standing;
  private final StagedMembership staged;

  Joining(Path dataDir, SecuritySettings settings, InstantSource clock) throws IOException {
    this.dataDir = dataDir;
    this.settings = settings;
    this.clock = clock;
    this.identity = NetworkSetup.identity(dataDir, settings);
    this.network = PrivateNetwork.of(dataDir);
    this.standing =
        network.isPresent() ? standing(network.get(), identity, clock) : Standing.NOT_A_MEMBER;
    this.staged = new StagedMembership(dataDir);
  }

  private static Standing standing(
      PrivateNetwork network, NodeIdentity identity, InstantSource clock) throws IOException {
    X509Certificate own = network.own().getFirst();
    if (!own.getPublicKey().equals(identity.certificate().getPublicKey())) {
      return Standing.KEY_REPLACED;
    }
    if (network.refuses(identity.id())) {
      return Standing.REMOVED;
    }
    return clock.instant().isAfter(own.getNotAfter().toInstant())
        ? Standing.EXPIRED
        : Standing.VALID;
  }

  Standing standing() {
    return standing;
  }

  /** Reads an invitation. */
  public static Invitation parse(String line) throws JoinException {
    try {
      return Invitation.parse(line);
    } catch (IllegalArgumentException wrong) {
      throw new JoinException(Reason.MALFORMED, Errors.messageOf(wrong), wrong);
    }
  }

  /** Refuses a network in which the node could not start, before an invitation is spent on it. */
  void requireCompatible(String name) throws JoinException {
    requireCompatible(network, settings, name);
  }

  static void requireCompatible(
      Optional<PrivateNetwork> network, SecuritySettings settings, String name)
      throws JoinException {
    if (network.isPresent() && !network.get().about().name().equals(name)) {
      throw refused(
          "this node belongs to network '%s' and cannot join '%s' (use another data folder)"
              .formatted(network.get().about().name(), name));
    }
    if (!settings.network().isEmpty() && !settings.network().equals(name)) {
      throw refused(
          "Network: '%s', but the node is to join network '%s' (remove the setting)"
              .formatted(settings.network(), name));
    }
    if (settings.trustedCas().isPresent()) {
      throw refused(
          "Security.TrustedCAs: network '%s' has its own authority (remove the setting)"
              .formatted(name));
    }
  }

  /**
   * Joins with an invitation, unless the inviting node confirms the present membership.
   *
   * @throws JoinException if the authority refuses or does not respond; nothing has changed then
   */
  public Networks.Joined join(Invitation invitation) throws IOException {
    requireCompatible(invitation.network());
    if (isConfirmedBy(invitation)) {
      SeenInvitations.of(dataDir).writeWith(invitation, dataDir);
      return new Networks.Joined(
          invitation.network(), "already a member, so the invitation was not used");
    }
    String requestId = JoinRequestId.of(dataDir);
    Request join = client -> client.join(invitation.secret(), requestId);
    boolean mayChangeKey = settings.certificate().isEmpty();
    // The authority may have lost the admission by which it would refuse this key.
    boolean needsNewKey =
        network.isPresent()
            && standing != Standing.KEY_REPLACED
            && (invitation.isForLeaf() || network.get().member().isLeaf());
    boolean isKeyUsable =
        !needsNewKey && standing != Standing.REMOVED && !invitation.issuer().equals(identity.id());
    if (isKeyUsable || !mayChangeKey) {
      try {
        MembershipHandler.Membership granted = ask(invitation, identity, join);
        staged.discard();
        return store(invitation, granted, "");
      } catch (MembershipHandler.RefusedException refusal) {
        if (!mayChangeKey) {
          throw refused(Errors.messageOf(refusal));
        }
        // The refusal may concern the key or the invitation. A second request tells which.
      }
    }
    NodeIdentity next = staged.newKey();
    try {
      return store(invitation, ask(invitation, next, join), " with the new key " + next.id());
    } catch (MembershipHandler.RefusedException refusal) {
      staged.discard();
      throw refused(Errors.messageOf(refusal));
    }
  }

  /**
   * Admits the node with the authority's key. For a member, it only checks that the key is that of
   * its network.
   */
  Networks.Joined admitSelf(String name, Path keyFile, Path certificateFile) throws IOException {
    String networkName =
        RootCertificates.networkOf(KeyFiles.readCertificates(certificateFile).getFirst());
    requireCompatible(networkName);
    boolean isNew = standing == Standing.NOT_A_MEMBER || standing == Standing.KEY_REPLACED;
    if (isNew) {
      try {
        Authority.requireName(name);
      } catch (IOException unsuitable) {
        throw new IOException("NodeId is used as the " + unsuitable.getMessage(), unsuitable);
      }
      staged.discard();
    }
    var _ =
        Founding.admitSelf(
            isNew ? staged.prepare() : dataDir,
            identity.certificate().getPublicKey(),
            name,
            keyFile,
            certificateFile,
            settings.caPassphrase().toCharArray(),
            clock);
    return isNew
        ? commit(networkName, " with the authority's key")
        : new Networks.Joined(networkName, "it has the authority's key");
  }

  private boolean isConfirmedBy(Invitation invitation) throws IOException {
    if (standing != Standing.VALID && standing != Standing.EXPIRED) {
      return false;
    }
    if (invitation.issuer().equals(identity.id())) {
      return true;
    }
    try {
      NodeIdentity member = identity.with(network.orElseThrow().own());
      return refresh(
          invitation,
          ask(invitation, member, client -> client.renew(Optional.empty(), identity.id(), "")));
    } catch (MembershipHandler.RefusedException noMember) {
      return false;
    }
  }

  /**
   * Keeps a renewed certificate and the invitation's addresses. After a long absence, they may be
   * the only ones that still work.
   *
   * @return false if the certificate is not from this member's authority
   */
  private boolean refresh(Invitation invitation, MembershipHandler.Membership renewed)
      throws IOException {
    PrivateNetwork present = network.orElseThrow();
    if (!KeyFiles.hasSigned(present.authority(), renewed.certificate())) {
      return false;
    }
    StatementStore statements = present.statements();
    statements.add(
        renewed.signed().stream().flatMap(one -> statements.verified(one).stream()).toList());
    present.renewed(List.of(renewed.certificate()));
    PrivateNetwork.About about = present.about();
    present.with(
        new PrivateNetwork.About(
            about.name(),
            about.open(),
            invitation.issuer(),
            invitation.addresses(),
            about.lifetime()));
    return true;
  }

  /** Only the key that the invitation names may respond, so no other rules of trust apply. */
  private static MembershipHandler.Membership ask(
      Invitation invitation, NodeIdentity shown, Request request)
      throws IOException, MembershipHandler.RefusedException {
    MembershipClient client =
        new MembershipClient(
            new PeerTls(shown, TrustRules.open(invitation.network())),
            invitation.issuer(),
            invitation.addresses());
    MembershipHandler.Membership response;
    try {
      response = request.send(client);
    } catch (MembershipClient.ProxyException failed) {
      throw new JoinException(
          Reason.UNREACHABLE,
          "cannot reach network '%s' through the proxy: %s"
              .formatted(invitation.network(), Errors.messageOf(failed)),
          failed);
    } catch (IOException failed) {
      throw new JoinException(
          Reason.UNREACHABLE,
          "the authority of network '%s' is not available: %s"
              .formatted(invitation.network(), Errors.messageOf(failed)),
          failed);
    }
    if (!response.network().equals(invitation.network())
        || !response.certificate().getPublicKey().equals(shown.certificate().getPublicKey())
        || !KeyFiles.hasSigned(response.authority(), response.certificate())) {
      throw refused(
          "the inviting node returned an invalid certificate (check that its network/ca.key belongs"
              + " to its network/ca.crt)");
    }
    return response;
  }

  private Networks.Joined store(
      Invitation invitation, MembershipHandler.Membership granted, String keyNote)
      throws IOException {
    Path stage = staged.prepare();
    SeenInvitations.of(dataDir).writeWith(invitation, stage);
    // A node that was closed to outsiders stays closed.
    boolean open =
        granted.open()
            && !invitation.isForLeaf()
            && network.map(old -> old.about().open()).orElse(true);
    PrivateNetwork.write(
        stage,
        new PrivateNetwork.About(
            granted.network(),
            open,
            invitation.issuer(),
            invitation.addresses(),
            granted.lifetime()),
        granted.authority(),
        List.of(granted.certificate()),
        granted.signed());
    return commit(granted.network(), keyNote);
  }

  private Networks.Joined commit(String name, String keyNote) throws IOException {
    Optional<Path> old = staged.commit();
    JoinRequestId.forget(dataDir);
    PurposeFile.add(dataDir, Purpose.PRIVATE_NETWORK);
    return new Networks.Joined(
        name,
        "joined as '%s'%s%s"
            .formatted(
                PrivateNetwork.of(dataDir).orElseThrow().member().name(),
                keyNote,
                old.map(folder -> "; the earlier files are in " + folder).orElse("")));
  }

  private static JoinException refused(String message) {
    return new JoinException(Reason.REFUSED, message, null);
  }
}
