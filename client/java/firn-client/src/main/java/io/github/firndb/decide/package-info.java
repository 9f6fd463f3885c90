/**
 * Commands that load a state, decide on it, and append the result unless the state has changed.
 *
 * <p>Pass a {@link io.github.firndb.decide.Command}, a {@link io.github.firndb.decide.StateSource}
 * and a {@link io.github.firndb.decide.Decision} to {@code Firn.decide}.
 */
@NullMarked
package io.github.firndb.decide;

import org.jspecify.annotations.NullMarked;
