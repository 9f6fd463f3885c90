/**
 * Stores the events of an Axon Framework 5 application in Firn. Start with {@link
 * io.github.firndb.axon.FirnEventStorageEngine}.
 */
@NullMarked
package io.github.firndb.axon;

import org.jspecify.annotations.NullMarked;
