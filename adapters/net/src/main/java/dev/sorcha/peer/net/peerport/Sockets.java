package dev.sorcha.peer.net.peerport;

import dev.sorcha.peer.base.worker.SharedThreads;
import dev.sorcha.peer.wire.sockets.Buffers;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The sockets of peers and their threads, shared by all nodes of a process. Uses Linux's epoll if
 * its library is present, otherwise the JDK's sockets (design/adr/0019).
 */
public final class Sockets {

  /**
   * Fewest socket threads: more than the processors need. Rationale: if many nodes share a process
   * and each has two threads of its own, a single socket thread gets too little of a busy
   * processor. Dials then time out, and their replacements add load. 20 nodes on one processor lost
   * a quarter or more of 100 transactions a second with two socket threads, and none with eight
   * (design/adr/0005).
   */
  private static final int MIN = 8;

  /**
   * Longest time that sent data may stay unacknowledged before the system closes the connection. At
   * least as long as the core tolerates a silent link.
   */
  static final long TIMEOUT_SECONDS = 25;

  /**
   * Silence after which TCP sends a keep-alive probe: below the 30 s after which many NATs forget a
   * connection.
   */
  public static final long SILENT_SECONDS = 25;

  /** Pause between two unanswered probes. A guess. */
  private static final int ASK_AGAIN_SECONDS = 5;

  private static final boolean IS_EPOLL = Epoll.isAvailable();

  /** Options of every connection, dialled or accepted, as far as this system supports them. */
  public static final Map<ChannelOption<Integer>, Integer> OPTIONS = options();

  /** Created at the first access; ends with the process. */
  private static final class Many {
    static final EventLoopGroup GROUP =
        group(Math.max(MIN, 2 * Runtime.getRuntime().availableProcessors()));
  }

  /** Created at the first access; ends with the process. */
  private static final class Few {
    static final EventLoopGroup GROUP = group(SharedThreads.count());
  }

  static {
    // Leak detection costs a relaying node two per cent of its work. Tests enable it.
    if (System.getProperty("io.netty.leakDetection.level") == null) {
      ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    }
  }

  private Sockets() {}

  /**
   * Returns the socket threads.
   *
   * @param areFew whether the nodes of this process share threads: more would then only wake each
   *     other
   */
  public static EventLoopGroup threads(boolean areFew) {
    return areFew ? Few.GROUP : Many.GROUP;
  }

  private static EventLoopGroup group(int threads) {
    return group(threads, "peer-sockets");
  }

  /** Returns new threads that can drive the sockets of this class. */
  public static EventLoopGroup group(int threads, String name) {
    return new MultiThreadIoEventLoopGroup(
        threads,
        new DefaultThreadFactory(name, true),
        IS_EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
  }

  /** A socket for a dial, with the options of every connection. */
  public static Channel dialling() {
    Channel socket = IS_EPOLL ? new EpollSocketChannel() : new NioSocketChannel();
    OPTIONS.forEach(socket.config()::setOption);
    socket.config().setOption(ChannelOption.SO_KEEPALIVE, true);
    socket.config().setAllocator(Buffers.SHARED);
    limitRetransmissions(socket);
    return socket;
  }

  /** A socket for the listener. */
  public static ServerChannel listening() {
    ServerChannel listener =
        IS_EPOLL ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    listener
        .pipeline()
        .addFirst(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext context, Object accepted) {
                limitRetransmissions((Channel) accepted);
                context.fireChannelRead(accepted);
              }
            });
    return listener;
  }

  private static void limitRetransmissions(Channel socket) {
    if (OPTIONS.containsKey(RetransmissionLimit.OPTION)) {
      socket.pipeline().addFirst(new RetransmissionLimit());
    }
  }

  private static Map<ChannelOption<Integer>, Integer> options() {
    if (!IS_EPOLL) {
      return Map.of();
    }
    Map<ChannelOption<Integer>, Integer> options = new LinkedHashMap<>();
    options.put(
        EpollChannelOption.TCP_USER_TIMEOUT, (int) TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS));
    // gRPC enables keep-alive; these are its times.
    options.put(EpollChannelOption.TCP_KEEPIDLE, (int) SILENT_SECONDS);
    options.put(EpollChannelOption.TCP_KEEPINTVL, ASK_AGAIN_SECONDS);
    if (knows(RetransmissionLimit.OPTION, RetransmissionLimit.MAX_MILLIS)) {
      // With such frequent retransmissions, TCP would give up after 14 s without the user time-out
      // above.
      options.put(RetransmissionLimit.OPTION, RetransmissionLimit.MAX_MILLIS);
    }
    return Map.copyOf(options);
  }

  /** Whether the system supports an option. Netty would log a warning per connection otherwise. */
  private static boolean knows(ChannelOption<Integer> option, int value) {
    EpollSocketChannel probe = new EpollSocketChannel();
    try {
      return probe.config().setOption(option, value);
    } catch (ChannelException unknown) {
      return false;
    } finally {
      probe.unsafe().closeForcibly();
    }
  }
}
