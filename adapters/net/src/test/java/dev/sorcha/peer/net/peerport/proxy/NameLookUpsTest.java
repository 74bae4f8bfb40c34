package dev.sorcha.peer.net.peerport.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The system's resolver blocks, and a socket thread serves many peers. */
final class NameLookUpsTest {

  @Test
  void looksNamesUpOutsideTheSocketThreads() throws Exception {
    DefaultEventExecutor sockets = new DefaultEventExecutor();
    Promise<Boolean> onSocketThread = sockets.newPromise();

    NameLookUps names =
        new NameLookUps(_ -> {
          onSocketThread.setSuccess(sockets.inEventLoop());
          return new InetAddress[] {InetAddress.getLoopbackAddress()};
        });
    sockets.execute(() -> {
      var _ = names.resolve("peer", 1, sockets);
    });

    assertThat(onSocketThread.get(20, TimeUnit.SECONDS)).isFalse();
    var _ = sockets.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  @Test
  void manyAddressesOfOneFamilyDoNotHideTheOther() throws Exception {
    InetAddress[] all = new InetAddress[40];
    Arrays.setAll(all, i -> InetAddress.ofLiteral(i < 39 ? "2001:db8::" + i : "192.0.2.1"));

    assertThat(new NameLookUps(_ -> all).resolve("peer", 1, GlobalEventExecutor.INSTANCE).get())
        .extracting(InetSocketAddress::getAddress)
        .hasSize(NameLookUps.MAX_ADDRESSES)
        .startsWith(all[0], all[39], all[1], all[2]);
  }
}
