package dev.sorcha.peer.net.peerport.membership;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.base.facts.AuthorityLocation;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.link.Ladder;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.peerport.Channels;
import dev.sorcha.peer.net.peerport.Postponed;
import dev.sorcha.peer.net.peerport.Sockets;
import dev.sorcha.peer.net.peerport.Statuses;
import dev.sorcha.peer.net.peerport.Traffic;
import dev.sorcha.peer.net.peerport.Wire;
import dev.sorcha.peer.net.peerport.carrier.Connector;
import dev.sorcha.peer.net.peerport.limits.PortLimits;
import dev.sorcha.peer.net.peerport.proxy.WebProxy;
import dev.sorcha.peer.net.peerport.tunnel.GuestStream;
import dev.sorcha.peer.net.peerport.tunnel.TunnelDials;
import dev.sorcha.peer.net.peerport.tunnel.TunnelEnd;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.wire.membership.JoinRequest;
import dev.sorcha.peer.wire.membership.LocateRequest;
import dev.sorcha.peer.wire.membership.Membership;
import dev.sorcha.peer.wire.membership.PeerMembershipGrpc;
import dev.sorcha.peer.wire.membership.PeerMembershipGrpc.PeerMembershipBlockingStub;
import dev.sorcha.peer.wire.membership.RenewRequest;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLException;

/**
 * Asks the node with the authority's key for certificates. It needs no running node, because a node
 * joins before it starts. If another member answers at an address, the client asks that one to
 * relay the call. The calls block.
 */
public final class MembershipClient {

  /** No address responded, and this machine's proxy failed for at least one of them. */
  public static final class ProxyException extends IOException {

    private static final long serialVersionUID = 1L;

    ProxyException(String message) {
      super(message);
    }
  }

  private static final int BUSY_TIMEOUT_SECONDS = 30;
  private static final int MAX_JITTER_MILLIS = 1_000;

  private final PeerTls tls;
  private final Connector connector;
  private final Optional<PeerId> issuer;
  private final List<PeerAddress> addresses;
  private final Optional<TunnelEnd.Opener> tunnel;

  /**
   * Makes a client for a node that is not running. It uses the proxy of the environment.
   *
   * @param tls shows the key for which a certificate is wanted
   * @param issuer the only key that may answer
   * @param addresses tried in this order
   */
  public MembershipClient(PeerTls tls, PeerId issuer, List<PeerAddress> addresses) {
    this(
        tls,
        Connector.of(Sockets::dialling, WebProxy.of(System.getenv())),
        Optional.of(issuer),
        addresses);
  }

  /**
   * @param issuer the only key that may answer; if empty, any peer that this node accepts may
   */
  public MembershipClient(
      PeerTls tls, Connector connector, Optional<PeerId> issuer, List<PeerAddress> addresses) {
    this(tls, connector, issuer, addresses, Optional.empty());
  }

  /** Makes a client that calls the issuer in a tunnel, and dials nothing. */
  public MembershipClient(
      PeerTls tls, Connector connector, PeerId issuer, TunnelEnd.Opener tunnel) {
    this(tls, connector, Optional.of(issuer), List.of(), Optional.of(tunnel));
  }

  private MembershipClient(
      PeerTls tls,
      Connector connector,
      Optional<PeerId> issuer,
      List<PeerAddress> addresses,
      Optional<TunnelEnd.Opener> tunnel) {
    this.tunnel = tunnel;
    this.connector = connector;
    this.tls = tls;
    this.issuer = issuer;
    this.addresses = List.copyOf(addresses);
  }

  /**
   * Exchanges an invitation's secret for a certificate.
   *
   * @param requestId the same in every attempt of this machine
   * @throws IOException if no address answers
   */
  public MembershipHandler.Membership join(String secret, String requestId)
      throws IOException, MembershipHandler.RefusedException {
    JoinRequest request =
        JoinRequest.newBuilder().setSecret(secret).setRequestId(requestId).build();
    return read(ask(stub -> joinWhenFree(stub, request)));
  }

  /** Repeats the request while the authority is busy, as it is when many sites start together. */
  private static Membership joinWhenFree(PeerMembershipBlockingStub stub, JoinRequest request) {
    long callMillis =
        Objects.requireNonNull(stub.getCallOptions().getDeadline())
            .timeRemaining(TimeUnit.MILLISECONDS);
    Deadline end = Deadline.after(BUSY_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    while (true) {
      try {
        return stub.withDeadlineAfter(callMillis, TimeUnit.MILLISECONDS).join(request);
      } catch (StatusRuntimeException failed) {
        long asked = Postponed.in(failed).orElseThrow(() -> failed).toMillis();
        long pause = asked + ThreadLocalRandom.current().nextLong(MAX_JITTER_MILLIS);
        if (pause > end.timeRemaining(TimeUnit.MILLISECONDS)) {
          throw failed;
        }
        try {
          Thread.sleep(pause);
        } catch (InterruptedException stopped) {
          Thread.currentThread().interrupt();
          throw failed;
        }
      }
    }
  }

  /**
   * Renews the certificate.
   *
   * @param next the next key of this node; empty to keep the present one
   * @param self the present peer ID
   * @param admission this node's signed admission, or empty
   * @throws IOException if no address answers
   */
  public MembershipHandler.Membership renew(Optional<KeyPair> next, PeerId self, String admission)
      throws IOException, MembershipHandler.RefusedException {
    RenewRequest.Builder request = RenewRequest.newBuilder().setAdmission(admission);
    if (next.isPresent()) {
      try {
        Signature proof = Signature.getInstance("SHA256withECDSA");
        proof.initSign(next.get().getPrivate());
        proof.update(MembershipService.proofOf(self.hex()));
        request
            .setNextKey(ByteString.copyFrom(next.get().getPublic().getEncoded()))
            .setProof(ByteString.copyFrom(proof.sign()));
      } catch (GeneralSecurityException unusable) {
        throw new IOException("next key: " + unusable.getMessage(), unusable);
      }
    }
    return read(ask(stub -> stub.renew(request.build())));
  }

  /**
   * Asks which node is the authority.
   *
   * @throws IOException if no address answers
   */
  public AuthorityLocation locate() throws IOException, MembershipHandler.RefusedException {
    return ask(stub -> {
      var answer = stub.locate(LocateRequest.getDefaultInstance());
      return new AuthorityLocation(
          answer.getStatementsList(),
          answer.getRemovalsList(),
          address(answer.getAddress()),
          answer.getRenews());
    });
  }

  private static Optional<PeerAddress> address(String text) {
    try {
      return text.isEmpty() ? Optional.empty() : Optional.of(PeerAddress.parse(text));
    } catch (IllegalArgumentException invalid) {
      return Optional.empty();
    }
  }

  private <T> T ask(Function<PeerMembershipBlockingStub, T> call)
      throws IOException, MembershipHandler.RefusedException {
    if (tunnel.isPresent()) {
      return askInTunnel(tunnel.get(), call);
    }
    StringBuilder tried = new StringBuilder();
    Channels channels =
        new Channels(
            tls,
            PortLimits.forMemberships(),
            new Traffic(),
            false,
            Wire.PLAIN,
            connector,
            Sockets.threads(false));
    Deque<Attempt> untried = new ArrayDeque<>();
    addresses.forEach(address -> untried.add(new Attempt(connector.to(address, issuer), false)));
    boolean proxyFailed = false;
    while (!untried.isEmpty()) {
      Attempt attempt = untried.remove();
      Connector.Dial carriers = attempt.carriers();
      Channels.Opened opened = channels.open(carriers, prepare(issuer, attempt));
      try {
        return call.apply(
            PeerMembershipGrpc.newBlockingStub(opened.channel())
                .withDeadlineAfter(carriers.timeoutMillis(), TimeUnit.MILLISECONDS));
      } catch (StatusRuntimeException failed) {
        throwIfRefused(failed);
        tried.append(tried.isEmpty() ? "" : "; ").append(carriers.address()).append(": ");
        Failure failure = Statuses.failure(failed);
        tried.append(failure.detail());
        proxyFailed |= failure.kind() == Failure.Kind.PROXY;
        carriers
            .remaining()
            .ifPresent(others -> untried.addFirst(new Attempt(others, attempt.upgrades())));
        if (!attempt.upgrades() && !Ladder.isFinal(Statuses.stage(false, failed), failure)) {
          untried.add(new Attempt(carriers, true));
        }
      } finally {
        opened.channel().shutdownNow();
      }
      Optional<PeerId> other = opened.tls().trust().presented();
      if (issuer.isPresent() && other.isPresent() && !other.equals(issuer)) {
        ManagedChannel relay =
            channels.open(carriers.toAnswering(other.get()), prepare(other, attempt)).channel();
        try {
          return askInTunnel(GuestStream.through(relay), call);
        } catch (IOException notRelayed) {
          tried.append("; ").append(notRelayed.getMessage());
        } finally {
          relay.shutdownNow();
        }
      }
    }
    if (proxyFailed) {
      throw new ProxyException(tried.toString());
    }
    throw new IOException(tried.isEmpty() ? "no address is known" : tried.toString());
  }

  /** One connection to try, with HTTP/2 or by a {@code LinkUpgrade}. */
  private record Attempt(Connector.Dial carriers, boolean upgrades) {}

  private PeerTls.Dial prepare(Optional<PeerId> pinned, Attempt attempt) throws SSLException {
    if (pinned.isPresent()) {
      return attempt.upgrades() ? tls.dialPinnedRest(pinned.get()) : tls.dialPinned(pinned.get());
    }
    return attempt.upgrades() ? tls.dialRest(pinned) : tls.dial(pinned);
  }

  private <T> T askInTunnel(TunnelEnd.Opener opener, Function<PeerMembershipBlockingStub, T> call)
      throws IOException, MembershipHandler.RefusedException {
    ManagedChannel channel =
        TunnelDials.open(
            opener,
            tls.dialPinned(issuer.orElseThrow()),
            PortLimits.forMemberships().messageBytes(),
            Sockets.threads(false));
    try {
      return call.apply(
          PeerMembershipGrpc.newBlockingStub(channel)
              .withDeadlineAfter(TunnelDials.DEADLINE_SECONDS, TimeUnit.SECONDS));
    } catch (StatusRuntimeException failed) {
      throwIfRefused(failed);
      throw new IOException(
          "relaying to the authority failed: " + Statuses.failure(failed).detail(), failed);
    } finally {
      channel.shutdownNow();
    }
  }

  private static void throwIfRefused(StatusRuntimeException failed)
      throws MembershipHandler.RefusedException {
    if (failed.getStatus().getCode() == Status.Code.FAILED_PRECONDITION) {
      throw new MembershipHandler.RefusedException(
          String.valueOf(failed.getStatus().getDescription()));
    }
  }

  private static MembershipHandler.Membership read(Membership message) throws IOException {
    return new MembershipHandler.Membership(
        message.getNetwork(),
        message.getOpen(),
        certificate(message.getAuthority()),
        certificate(message.getCertificate()),
        message.getRemovalsList(),
        message.getStatementsList(),
        Duration.ofSeconds(message.getLifetimeSeconds()));
  }

  private static X509Certificate certificate(ByteString encoded) throws IOException {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509").generateCertificate(encoded.newInput());
    } catch (GeneralSecurityException damaged) {
      throw new IOException("certificate: " + damaged.getMessage(), damaged);
    }
  }
}
