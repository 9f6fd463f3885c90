/** Reads of stored events, and subscriptions to new ones. */
@NullMarked
package io.github.firndb.read;

import org.jspecify.annotations.NullMarked;
