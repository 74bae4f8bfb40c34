package dev.sorcha.peer.net.peerport;

import dev.sorcha.peer.base.facts.Admission.Refused;
import dev.sorcha.peer.base.facts.ExcludedException;
import dev.sorcha.peer.core.boundary.Exclusion;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.net.tls.TrustRules;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import java.util.Optional;

/**
 * The header with which peers name their network, in requests and answers of gRPC and REST. Nodes
 * of the unnamed network send none, like the original services.
 */
public final class NetworkHeader {

  /** Name of the header in HTTP. */
  public static final String NAME = "sorcha-network";

  /** Header with the word of an {@link Exclusion}, in a refusal. */
  public static final String REFUSAL = "sorcha-refusal";

  /** Header with the signed removal of the caller's key, in a refusal. */
  public static final String REMOVAL = "sorcha-removal";

  private static final Metadata.Key<String> NETWORK_KEY =
      Metadata.Key.of(NAME, Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> REFUSAL_KEY =
      Metadata.Key.of(REFUSAL, Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> REMOVAL_KEY =
      Metadata.Key.of(REMOVAL, Metadata.ASCII_STRING_MARSHALLER);

  private NetworkHeader() {}

  /** The network that a caller or server names, or empty. */
  static String of(Metadata headers) {
    return Optional.ofNullable(headers.get(NETWORK_KEY)).orElse("");
  }

  /** The trailers of a refused call. */
  static Metadata refusal(Refused refused, String network, Optional<String> removal) {
    Metadata trailers = new Metadata();
    trailers.put(REFUSAL_KEY, refused.why().word());
    removal.ifPresent(signed -> trailers.put(REMOVAL_KEY, signed));
    if (!network.isEmpty()) {
      trailers.put(NETWORK_KEY, network);
    }
    return trailers;
  }

  /** The reason in the trailers of a refused call. */
  static Optional<Exclusion> refusalIn(Metadata trailers) {
    return Optional.ofNullable(trailers.get(REFUSAL_KEY)).flatMap(Exclusion::ofWord);
  }

  /** The unverified removal in the trailers of a refused call, or empty. */
  static String removalIn(Metadata trailers) {
    return Optional.ofNullable(trailers.get(REMOVAL_KEY)).orElse("");
  }

  /** Names the network in the answer's headers, and to a peer also this node. */
  static <Q, A> ServerCall<Q, A> naming(TrustRules rules, boolean isPeer, ServerCall<Q, A> call) {
    return new SimpleForwardingServerCall<>(call) {
      @Override
      public void sendHeaders(Metadata headers) {
        nameNetwork(rules, headers);
        if (isPeer) {
          NameHeader.put(headers, rules.claimedNames().own());
        }
        super.sendHeaders(headers);
      }
    };
  }

  private static void nameNetwork(TrustRules rules, Metadata headers) {
    if (!rules.network().isEmpty()) {
      headers.put(NETWORK_KEY, rules.network());
    }
  }

  /**
   * Names this node's network in every call on a channel, and ends a call whose answer comes from
   * another one before any of its messages is read.
   */
  public static final class OfChannel implements ClientInterceptor {

    private final TrustRules rules;
    private final PeerTls.Dial tls;
    private volatile boolean admitted;

    public OfChannel(TrustRules rules, PeerTls.Dial tls) {
      this.rules = rules;
      this.tls = tls;
    }

    /** Whether the peer is known to belong to this node's network. */
    public boolean isAdmitted() {
      return admitted || rules.network().isEmpty();
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<A> listener, Metadata headers) {
          nameNetwork(rules, headers);
          NameHeader.put(headers, rules.claimedNames().own());
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onHeaders(Metadata answer) {
                  if (!admitted && tls.trust().admission(of(answer)) instanceof Refused refused) {
                    cancel("refused", new ExcludedException(refused));
                    return;
                  }
                  if (!admitted) {
                    tls.trust().onClaimedName(NameHeader.of(answer));
                  }
                  admitted = true;
                  super.onHeaders(answer);
                }
              },
              headers);
        }
      };
    }
  }
}
