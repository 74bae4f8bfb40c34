package dev.sorcha.peer.node;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.admin.NetworkAdmin;
import dev.sorcha.peer.base.facts.InvitationStatus;
import dev.sorcha.peer.base.facts.Member;
import dev.sorcha.peer.base.facts.MemberRow;
import dev.sorcha.peer.base.lifecycle.StopSignal;
import dev.sorcha.peer.core.boundary.AddressView;
import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.RightsEdit;
import dev.sorcha.peer.net.network.Invitation;
import dev.sorcha.peer.net.network.Issuer;
import dev.sorcha.peer.net.network.LocalMember;
import dev.sorcha.peer.net.network.MemberStatus;
import dev.sorcha.peer.net.trust.NetworkSetup;
import dev.sorcha.peer.net.trust.TrustMaintenance;
import dev.sorcha.peer.node.logging.Journal;
import dev.sorcha.peer.telemetry.metrics.EventLines;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Adapts the keeper of a private network to the local API, and logs what operators do. */
final class LocalNetworkAdmin implements NetworkAdmin {

  /** Addresses of this machine in an invitation. */
  private static final int MAX_ADDRESSES = 6;

  private final NetworkSetup setup;
  private final TrustMaintenance keeper;
  private final PeerAddress bound;
  private final Supplier<Optional<AddressView>> address;
  private final Predicate<PeerId> members;
  private final Journal journal;
  private final StopSignal stop;
  private final InstantSource clock;

  /**
   * @param bound address of the peer port
   * @param address what the node knows of its address from outside
   * @param members whether a connected peer has shown a certificate
   */
  LocalNetworkAdmin(
      NetworkSetup setup,
      TrustMaintenance keeper,
      PeerAddress bound,
      Supplier<Optional<AddressView>> address,
      Predicate<PeerId> members,
      Journal journal,
      StopSignal stop,
      InstantSource clock) {
    this.clock = clock;
    this.stop = stop;
    this.setup = setup;
    this.keeper = keeper;
    this.bound = bound;
    this.address = address;
    this.members = members;
    this.journal = journal;
  }

  @Override
  public View view() {
    Optional<Member> self;
    try {
      self = setup.member();
    } catch (IOException unreadable) {
      self = Optional.empty();
    }
    Optional<MemberStatus> status = keeper.member().map(LocalMember::status);
    return new View(
        self.map(Member::network).orElse(setup.rules().network()),
        setup.rules().mode().name().toLowerCase(Locale.ROOT),
        self,
        status.map(
            one -> new AuthorityInfo(one.authority(), nameOf(one.authority()), one.addresses())),
        status.filter(MemberStatus::issues).isPresent(),
        setup.rules().statements().map(all -> all.roster().removals().size()).orElse(0),
        status.map(MemberStatus::renewalProblem).orElse(""),
        status.map(MemberStatus::rootUntil));
  }

  private String nameOf(PeerId key) {
    return keeper
        .member()
        .flatMap(member -> member.roster().member(key))
        .map(Roster.Member::name)
        .orElse("");
  }

  private RosterView roster(LocalMember member) {
    return new RosterView(setup.rules().network(), member.roster());
  }

  @Override
  public List<MemberRow> members() {
    return keeper.member().map(member -> roster(member).members()).orElse(List.of());
  }

  @Override
  public List<InvitationStatus> invitations() {
    return keeper
        .member()
        .map(member -> roster(member).invitations(clock.instant()))
        .orElse(List.of());
  }

  @Override
  public Optional<Instant> recentRestore() {
    return keeper.member().flatMap(LocalMember::recentRestore);
  }

  @Override
  public String invite(
      String name, boolean readOnly, int uses, Duration valid, List<PeerAddress> at, String by)
      throws NotPossibleException {
    Invitation invitation =
        attempt(
            member -> member.issuer().invite(name, readOnly, uses, valid, orOwnAddresses(at), by));
    log("invite", uses == 1 ? name : name + " for " + uses + " nodes", by);
    return invitation.text();
  }

  @Override
  public Replacement inviteReplacement(String who, Duration valid, List<PeerAddress> at, String by)
      throws NotPossibleException {
    return attempt(member -> {
      Invitation invitation =
          member
              .issuer()
              .inviteReplacement(roster(member).completeId(who), valid, orOwnAddresses(at), by);
      Claim.Invitation terms =
          member.roster().invitation(Invitation.hashOf(invitation.secret())).orElseThrow().terms();
      log("invite", terms.name() + " as a replacement", by);
      return new Replacement(
          invitation.text(), terms.name(), Member.role(terms.readOnly(), invitation.isForLeaf()));
    });
  }

  @Override
  public List<InvitationStatus> withdraw(String which, String by) throws NotPossibleException {
    List<InvitationStatus> withdrawn =
        attempt(member -> member.issuer().withdraw(which, by)).stream()
            .map(invitation -> RosterView.statusOf(invitation, clock.instant()))
            .toList();
    withdrawn.forEach(guest -> log("withdraw", guest.name() + " " + guest.id(), by));
    return withdrawn;
  }

  @Override
  public MemberRow remove(String who, String reason, String by) throws NotPossibleException {
    return attempt(member -> {
      Removal removal = member.issuer().remove(roster(member).completeId(who), reason);
      log("remove", removal.name() + " " + removal.peer(), by);
      return roster(member).removed(removal);
    });
  }

  @Override
  public void takeOver(String key, String passphrase, List<PeerAddress> at, String by)
      throws NotPossibleException {
    PeerId previous =
        attempt(member -> {
          PeerId authority = member.status().authority();
          member
              .issuer()
              .takeOver(
                  key.getBytes(StandardCharsets.UTF_8),
                  passphrase.toCharArray(),
                  orOwnAddresses(at));
          return authority;
        });
    log("take-over", ("from " + nameOf(previous)).strip() + " " + previous, by);
  }

  @Override
  public String inviteLeaves(
      String name, LeafRights rights, int uses, Duration valid, List<PeerAddress> at, String by)
      throws NotPossibleException {
    Invitation invitation =
        attempt(member -> {
          if (!setup.isClosed()) {
            throw new NotPossibleException(
                "the network is still open, so anyone can read everything: run 'sorcha-peer network"
                    + " close' on each member and restart it before you invite leaves");
          }
          return member.issuer().inviteLeaves(name, rights, uses, valid, orOwnAddresses(at), by);
        });
    log(
        "invite",
        name + (uses == 1 ? " as a leaf" : " for " + uses + " leaves") + describe(rights),
        by);
    return invitation.text();
  }

  @Override
  public ChangedRights changeRights(String who, RightsEdit edit, String by)
      throws NotPossibleException {
    return attempt(member -> {
      Issuer.ChangedRights changed =
          member.issuer().changeRights(roster(member).completeId(who), edit);
      changed
          .after()
          .forEach(leaf -> log("rights", leaf.name() + describe(leaf.leaf().orElseThrow()), by));
      RosterView view = roster(member);
      return new ChangedRights(
          changed.before().stream().map(view::row).toList(),
          changed.after().stream().map(view::row).toList(),
          changed.wider().stream().map(it -> RosterView.statusOf(it, clock.instant())).toList());
    });
  }

  private static String describe(LeafRights rights) {
    return ", receive '%s', publish '%s'".formatted(rights.receiveText(), rights.publishText());
  }

  @Override
  public void renewRoot(String by) throws NotPossibleException {
    X509Certificate root = attempt(member -> member.issuer().renewRoot());
    log("renew-root", "until " + root.getNotAfter().toInstant(), by);
  }

  @Override
  public PeerId changeKey() throws NotPossibleException {
    try {
      PeerId next = keeper.changeKey();
      log("change-key", next.hex(), "");
      stop.restart();
      return next;
    } catch (IOException | Issuer.RefusedException refused) {
      throw new NotPossibleException(String.valueOf(refused.getMessage()));
    }
  }

  private interface Change<T> {
    T apply(LocalMember member) throws IOException, Issuer.RefusedException, NotPossibleException;
  }

  private <T> T attempt(Change<T> change) throws NotPossibleException {
    try {
      return change.apply(keeper.requireMember());
    } catch (IOException | Issuer.RefusedException refused) {
      throw new NotPossibleException(String.valueOf(refused.getMessage()));
    }
  }

  private void log(String command, String subject, String by) {
    journal.happened(
        EventLines.action("network " + command, subject + (by.isEmpty() ? "" : ", by " + by)));
  }

  private List<PeerAddress> orOwnAddresses(List<PeerAddress> given) {
    return given.isEmpty() ? ownAddresses() : given;
  }

  @Override
  public boolean isMember(PeerId peer) {
    return members.test(peer);
  }

  @Override
  public List<String> statements() {
    return setup.rules().statements().stream()
        .flatMap(store -> store.all().stream())
        .filter(statement ->
            !(statement.claim() instanceof Claim.Invitation
                || statement.claim() instanceof Claim.Withdrawal))
        .map(Statement::signed)
        .toList();
  }

  @Override
  public void addStatements(List<String> signed) {
    setup
        .rules()
        .statements()
        .ifPresent(store -> {
          try {
            store.add(signed.stream().flatMap(text -> store.verified(text).stream()).toList());
          } catch (IOException unwritten) {
            throw new ApiException(ErrorCode.STORAGE_ERROR, String.valueOf(unwritten.getMessage()));
          }
        });
  }

  /** Where a guest may reach this node: from outside first, then in the local network. */
  private List<PeerAddress> ownAddresses() {
    List<PeerAddress> addresses = new ArrayList<>();
    address.get().flatMap(view -> parsed(view.advertised())).ifPresent(addresses::add);
    if (!InetAddress.ofLiteral(bound.host()).isAnyLocalAddress()) {
      addresses.add(bound);
      return addresses;
    }
    try {
      for (NetworkInterface card : Collections.list(NetworkInterface.getNetworkInterfaces())) {
        if (card.isUp()) {
          Collections.list(card.getInetAddresses()).stream()
              .filter(one -> !one.isLinkLocalAddress() && !one.isLoopbackAddress())
              .map(one ->
                  new PeerAddress(one.getHostAddress().replaceFirst("%.*", ""), bound.port()))
              .filter(one -> !addresses.contains(one) && addresses.size() < MAX_ADDRESSES)
              .forEach(addresses::add);
        }
      }
    } catch (SocketException unreadable) {
      // The loopback address below is left.
    }
    // For a second node on this machine, as in a trial.
    addresses.add(new PeerAddress("127.0.0.1", bound.port()));
    return addresses;
  }

  private static Optional<PeerAddress> parsed(String text) {
    try {
      return text.isEmpty() ? Optional.empty() : Optional.of(PeerAddress.parse(text));
    } catch (IllegalArgumentException noAddress) {
      return Optional.empty();
    }
  }
}
