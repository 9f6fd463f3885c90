/** Plays {@code client/scenarios} through the public API. Its README defines the steps. */
@NullMarked
package io.github.firndb.scenarios;

import org.jspecify.annotations.NullMarked;
