/** Streams as a whole: their states, lists of them, deletion and retention. */
@NullMarked
package io.github.firndb.stream;

import org.jspecify.annotations.NullMarked;
