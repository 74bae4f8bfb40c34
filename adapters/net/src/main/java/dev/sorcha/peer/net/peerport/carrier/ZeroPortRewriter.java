package dev.sorcha.peer.net.peerport.carrier;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Changes port 0 to 1 in a PROXY header of version 1, and then leaves the pipeline. A front end
 * sends 0 if it knows only the client's address, but Netty's decoder refuses that. The node does
 * not use the ports.
 */
final class ZeroPortRewriter extends ByteToMessageDecoder {

  private static final String PREFIX = "PROXY ";

  /** The longest header that the protocol allows. */
  private static final int MAX_LINE_BYTES = 107;

  private static final Pattern ZERO = Pattern.compile("(?<= )0(?=[ \r])");

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    int length = Math.min(in.readableBytes(), MAX_LINE_BYTES);
    String start = in.toString(in.readerIndex(), length, ISO_8859_1);
    if (start.startsWith(PREFIX) || PREFIX.startsWith(start)) {
      int end = start.indexOf('\n');
      if (end < 0 && length < MAX_LINE_BYTES) {
        return;
      }
      ZERO.matcher(start.substring(0, end + 1))
          .results()
          .forEach(zero -> in.setByte(in.readerIndex() + zero.start(), '1'));
    }
    // The removal passes the bytes on.
    context.pipeline().remove(this);
  }
}
