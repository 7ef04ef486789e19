package org.jpmxcfs.fuse.status;

import java.util.Optional;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.node.TreeBuildingGenerator;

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
    static final class Writer extends ValueSerializer<Number> {
        private Unit unit; // null in the one from which Jackson makes those of the components

        @Override
        public ValueSerializer<?> createContextual(
                SerializationContext context, BeanProperty component) {
            Writer writer = new Writer();
            writer.unit = component.getAnnotation(Measured.class).value();
            return writer;
        }

        @Override
        public void serialize(Number number, JsonGenerator out, SerializationContext context) {
            if (out instanceof TreeBuildingGenerator tree) {
                tree.writeTree(new Quantity(number.longValue(), unit));
            } else {
                out.writeNumber(number.longValue());
            }
        }
    }
}
