package org.jpmxcfs.fuse.status;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import tools.jackson.databind.annotation.JsonSerialize;

/** Declares the unit of a whole number in a record. In a tree of JSON it is a {@link Quantity}. */
@Retention(RetentionPolicy.RUNTIME)
@JacksonAnnotationsInside
@JsonSerialize(using = Quantity.Writer.class)
public @interface Measured {
    Unit value();
}
