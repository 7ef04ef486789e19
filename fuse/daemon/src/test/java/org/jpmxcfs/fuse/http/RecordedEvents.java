package org.jpmxcfs.fuse.http;

import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The client's end of an {@link EventStream}. Any thread may use it. */
public final class RecordedEvents {
    private final List<String> events = new CopyOnWriteArrayList<>();

    /** Begins to receive the events of an answer. */
    public RecordedEvents(WebResponse answer) {
        answer.events().accept(new EventStream(new Connection()));
    }

    private final class Connection extends EmbeddedChannel {
        @Override
        public ChannelFuture writeAndFlush(Object message) {
            String text = ((HttpContent) message).content().toString(StandardCharsets.UTF_8);
            if (!text.startsWith(":")) {
                events.add(text.replaceAll("(?s)event: |\ndata: .*", "").replace("\nid:", ""));
            }
            return newSucceededFuture();
        }
    }

    /** The kind and id of each event so far, such as {@code change 7}. */
    public List<String> events() {
        return List.copyOf(events);
    }
}
