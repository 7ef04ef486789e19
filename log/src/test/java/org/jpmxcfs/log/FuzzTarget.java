package org.jpmxcfs.log;

import java.util.List;

/**
 * A parser of bytes from outside, as {@code bench/run fuzz} tests it. A target is in the package of
 * its parser, and does not depend on the fuzzer.
 */
public interface FuzzTarget {
    /** Inputs that the parser accepts, from which the search starts. */
    List<byte[]> seeds() throws Exception;

    /**
     * Parses an input, and asserts that its value is the same after it is written and read again.
     * Checksums in the input are corrected first, since a search cannot guess them.
     *
     * @param input may be changed
     * @return false if the parser refuses it in the way that it declares
     * @throws Exception for a finding, as is any {@link Error}
     */
    boolean accepts(byte[] input) throws Exception;
}
