package dev.sorcha.peer.node.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.tls.OpenTrust;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.net.trust.NetworkSetup;
import dev.sorcha.peer.node.enrollment.Networks;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.support.TestTls;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;

/** Calls peer ports with the certificate of a member that has joined, but need not run. */
record MemberCalls(Path dataDir, NodeIdentity identity) {
  static MemberCalls join(Path dataDir, String invitation) throws IOException {
    Networks.tryToJoin(dataDir, SecuritySettings.DEFAULT, invitation.strip());
    return new MemberCalls(
        dataDir,
        NetworkSetup.of(dataDir, SecuritySettings.DEFAULT, InstantSource.system()).identity());
  }

  private PeerTls tls() {
    return new PeerTls(identity, TrustRules.open("acme"));
  }

  /** Whether a call with an empty request ends as not permitted. */
  boolean isDenied(Program.Node node, MethodDescriptor<?, ?> method) throws Exception {
    return call(node, method) == Status.Code.PERMISSION_DENIED;
  }

  private <Q, A> Status.Code call(Program.Node node, MethodDescriptor<Q, A> method)
      throws Exception {
    PeerAddress address = PeerAddress.parse(node.fact("peer"));
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(new InetSocketAddress(address.host(), address.port()))
            .sslContext(tls().dialPinned(new PeerId(node.fact("id"))).context())
            .build();
    try {
      var ended = new CompletableFuture<Status>();
      ClientCall<Q, A> call = channel.newCall(method, CallOptions.DEFAULT);
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
              ended.complete(status);
            }
          },
          new Metadata());
      call.request(Integer.MAX_VALUE);
      if (method.getType().clientSendsOneMessage()) {
        call.sendMessage(method.parseRequest(InputStream.nullInputStream()));
      }
      call.halfClose();
      Status status = ended.get(1, TimeUnit.MINUTES);
      assertThat(status.getCause()).as("the connection failed").isNull();
      return status.getCode();
    } finally {
      channel.shutdownNow();
    }
  }

  /** Throws if this member would not dial the other one. */
  void checkDialOf(MemberCalls other) throws Exception {
    tls()
        .dial(Optional.empty())
        .trust()
        .checkServerTrusted(new X509Certificate[] {other.identity.certificate()}, "EC");
  }

  int restStatus(Program.Node node, String path) throws Exception {
    SSLContext context =
        TestTls.presenting(identity.key(), identity.certificate(), new OpenTrust(Optional.empty()));
    try (HttpClient http =
        HttpClient.newBuilder().sslContext(context).version(HttpClient.Version.HTTP_1_1).build()) {
      ApiClient peerPort = ApiClient.at("https://" + node.fact("peer")).over(http);
      return peerPort.withTimeout(Program.TIMEOUT).get(path).statusCode();
    }
  }
}
