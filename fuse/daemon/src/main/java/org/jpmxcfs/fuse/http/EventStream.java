package org.jpmxcfs.fuse.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpContent;
import java.nio.charset.StandardCharsets;

/** Sends server-sent events to one client. Any thread may use it. */
public final class EventStream {
    private final Channel channel;

    EventStream(Channel channel) {
        this.channel = channel;
    }

    /**
     * Sends an event; {@code id} is where to continue after a reconnection, null to keep the last
     * one. Returns false if the client is gone, or was disconnected because it reads too slowly.
     */
    public boolean send(String event, String id, String data) {
        String place = id == null ? "" : "id: " + id + '\n';
        return write("event: " + event + '\n' + place + "data: " + data + "\n\n");
    }

    /** Sends a comment that clients ignore, so that a lost connection is detected. */
    public boolean ping() {
        return write(":\n\n");
    }

    public void onClose(Runnable then) {
        channel.closeFuture().addListener(closed -> then.run());
    }

    public void close() {
        channel.close();
    }

    private boolean write(String text) {
        if (!channel.isWritable()) {
            channel.close(); // the client reconnects and continues where it was
            return false;
        }
        ByteBuf bytes = Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8));
        channel.writeAndFlush(new DefaultHttpContent(bytes));
        return true;
    }
}
