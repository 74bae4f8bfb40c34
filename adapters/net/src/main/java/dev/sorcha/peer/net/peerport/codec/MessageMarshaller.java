package dev.sorcha.peer.net.peerport.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.wire.communication.PeerCommunicationGrpc;
import dev.sorcha.peer.wire.communication.PeerMessage;
import io.grpc.BindableService;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Marshals the messages of a link like gRPC's own marshaller, with one copy less each way. An
 * outgoing payload goes directly to the transport; an incoming one stays in the buffer that
 * received it.
 *
 * <p>Rationale: the two copies were an eighth of all memory that a node allocates for a body of 1
 * KiB.
 */
public final class MessageMarshaller implements MethodDescriptor.Marshaller<PeerMessage> {

  /** Buffer for the fields beside the payload; longer ones are written in parts. */
  private static final int BESIDE_PAYLOAD = 64;

  private static final MessageMarshaller SHARED = new MessageMarshaller();

  /** The method {@code PeerCommunication.Stream}, for both ends. */
  public static final MethodDescriptor<PeerMessage, PeerMessage> STREAM =
      PeerCommunicationGrpc.getStreamMethod().toBuilder(SHARED, SHARED).build();

  private MessageMarshaller() {}

  /** The service, with {@link #STREAM} instead of the generated method. */
  public static ServerServiceDefinition served(BindableService service) {
    ServerServiceDefinition generated = service.bindService();
    ServiceDescriptor.Builder methods =
        ServiceDescriptor.newBuilder(generated.getServiceDescriptor().getName())
            .setSchemaDescriptor(generated.getServiceDescriptor().getSchemaDescriptor())
            .addMethod(STREAM);
    generated.getServiceDescriptor().getMethods().stream()
        .filter(method -> !isStream(method))
        .forEach(methods::addMethod);
    ServerServiceDefinition.Builder served = ServerServiceDefinition.builder(methods.build());
    for (ServerMethodDefinition<?, ?> method : generated.getMethods()) {
      if (isStream(method.getMethodDescriptor())) {
        served.addMethod(stream(method));
      } else {
        served.addMethod(method);
      }
    }
    return served.build();
  }

  private static boolean isStream(MethodDescriptor<?, ?> method) {
    return method.getFullMethodName().equals(STREAM.getFullMethodName());
  }

  /** Reuses the handler of the generated method, which has the same types. */
  @SuppressWarnings("unchecked")
  private static ServerMethodDefinition<PeerMessage, PeerMessage> stream(
      ServerMethodDefinition<?, ?> generated) {
    return ServerMethodDefinition.create(
        STREAM, (ServerCallHandler<PeerMessage, PeerMessage>) generated.getServerCallHandler());
  }

  @Override
  public InputStream stream(PeerMessage message) {
    return new Outgoing(message);
  }

  @Override
  public PeerMessage parse(InputStream stream) {
    try {
      CodedInputStream in = UnsafeByteOperations.unsafeWrap(allOf(stream)).newCodedInput();
      in.enableAliasing(true);
      PeerMessage message = PeerMessage.parser().parseFrom(in);
      in.checkLastTagWas(0);
      return message;
    } catch (IOException unreadable) {
      throw Status.INTERNAL
          .withDescription("malformed PeerMessage")
          .withCause(unreadable)
          .asRuntimeException();
    }
  }

  /** Reads a whole message. The length of a compressed one is unknown until its end. */
  private static byte[] allOf(InputStream stream) throws IOException {
    if (!(stream instanceof KnownLength)) {
      return stream.readAllBytes();
    }
    byte[] bytes = new byte[stream.available()];
    int read = stream.readNBytes(bytes, 0, bytes.length);
    return read == bytes.length ? bytes : Arrays.copyOf(bytes, read);
  }

  /** An outgoing message, which the transport drains. Reading it returns the same bytes. */
  private static final class Outgoing extends InputStream implements KnownLength, Drainable {

    private final PeerMessage message;
    private @Nullable InputStream read;

    Outgoing(PeerMessage message) {
      this.message = message;
    }

    @Override
    public int available() throws IOException {
      return read == null ? message.getSerializedSize() : read.available();
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
      int size = available();
      if (read == null) {
        CodedOutputStream out = CodedOutputStream.newInstance(target, BESIDE_PAYLOAD);
        message.writeTo(out);
        out.flush();
        read = ByteString.EMPTY.newInput();
      } else {
        read.transferTo(target);
      }
      return size;
    }

    @Override
    public int read() throws IOException {
      return bytes().read();
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      return bytes().read(into, offset, length);
    }

    private InputStream bytes() {
      if (read == null) {
        read = message.toByteString().newInput();
      }
      return read;
    }
  }
}
