package dev.sorcha.peer.node;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.support.TcpRelay;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A proxy that cuts every connection after some time. */
final class CuttingProxy extends TcpRelay {

  private final PeerAddress target;
  private final Duration life;

  CuttingProxy(PeerAddress target, Duration life) throws IOException {
    this.target = target;
    this.life = life;
    start();
  }

  PeerAddress address() {
    return new PeerAddress("127.0.0.1", port());
  }

  @Override
  protected void connect(Socket near, Socket far) throws IOException {
    far.connect(new InetSocketAddress(target.host(), target.port()));
    CompletableFuture.delayedExecutor(life.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
        .execute(() -> closeBoth(near, far));
  }
}
