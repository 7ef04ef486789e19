package org.jpmxcfs.fuse.status;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;
import java.util.Optional;

/** A number in a tree of JSON that knows its unit. As text it is a number like any other. */
public final class Quantity extends LongNode {
    private static final long serialVersionUID = 1L;

    private final Unit unit;

    public Quantity(long number, Unit unit) {
        super(number);
        this.unit = unit;
    }

    /** Empty for any other value. */
    public static Optional<Unit> unitOf(JsonNode value) {
        return value instanceof Quantity quantity ? Optional.of(quantity.unit) : Optional.empty();
    }

    public static boolean is(Unit unit, JsonNode value) {
        return value instanceof Quantity quantity && quantity.unit == unit;
    }

    /** Writes a component that is {@link Measured}. */
    static final class Writer extends JsonSerializer<Number> implements ContextualSerializer {
        private Unit unit; // null in the one from which Jackson makes those of the components

        @Override
        public JsonSerializer<?> createContextual(
                SerializerProvider provider, BeanProperty component) {
            Writer writer = new Writer();
            writer.unit = component.getAnnotation(Measured.class).value();
            return writer;
        }

        @Override
        public void serialize(Number number, JsonGenerator out, SerializerProvider provider)
                throws IOException {
            if (out instanceof TokenBuffer tree) {
                tree.writeEmbeddedObject(new Quantity(number.longValue(), unit));
            } else {
                out.writeNumber(number.longValue());
            }
        }
    }
}
