package dev.sorcha.peer.net.peerport.limits;

import dev.sorcha.peer.net.peerport.codec.MessageMarshaller;
import dev.sorcha.peer.wire.sockets.TightFrames;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.net.SocketAddress;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports the memory of each served gRPC call to {@link PeerMemory}: the part of a message that has
 * arrived, and a response that the caller has not read. {@code OutboundQueue} counts what is sent
 * on links.
 */
public final class MessageMeter extends ServerStreamTracer.Factory {

  private final PeerMemory memory;
  private final Consumer<SocketAddress> disconnect;

  /**
   * @param disconnect closes the connection from an address
   */
  public MessageMeter(PeerMemory memory, Consumer<SocketAddress> disconnect) {
    this.memory = memory;
    this.disconnect = disconnect;
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new Call(method.equals(MessageMarshaller.STREAM.getFullMethodName()));
  }

  /** Its methods are called by one thread at a time. */
  private final class Call extends ServerStreamTracer {

    private final boolean isLink;
    private final PeerMemory.Holder holder = memory.holder(this::bytes, this::disconnect);
    private volatile @Nullable SocketAddress from;
    private final AtomicLong arrived = new AtomicLong();
    private volatile long unread;

    Call(boolean isLink) {
      this.isLink = isLink;
    }

    private long bytes() {
      return arrived.get() + unread;
    }

    /** Closes the connection, because the caller could repeat a call that ends alone. */
    private void disconnect() {
      SocketAddress caller = from;
      if (caller != null) {
        disconnect.accept(caller);
      }
    }

    @Override
    public void serverCallStarted(ServerCallInfo<?, ?> call) {
      from = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    }

    @Override
    public void inboundWireSize(long bytes) {
      arrived.addAndGet(bytes + TightFrames.PART_BYTES);
      holder.update();
    }

    @Override
    public void inboundMessageRead(int number, long wireBytes, long inflatedBytes) {
      arrived.set(0);
      holder.update();
    }

    @Override
    public void outboundMessageSent(int number, long wireBytes, long inflatedBytes) {
      if (!isLink) {
        unread = wireBytes;
        holder.update();
      }
    }

    @Override
    public void streamClosed(Status status) {
      arrived.set(0);
      unread = 0;
      holder.update();
    }
  }
}
