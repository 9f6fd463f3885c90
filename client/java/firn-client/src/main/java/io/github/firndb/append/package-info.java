/** The parts of an atomic append, and its result. */
@NullMarked
package io.github.firndb.append;

import org.jspecify.annotations.NullMarked;
