/** Maps event classes to JSON and back. */
@NullMarked
package io.github.firndb.codec;

import org.jspecify.annotations.NullMarked;
