/** The status of a cluster and its nodes. */
@NullMarked
package io.github.firndb.cluster;

import org.jspecify.annotations.NullMarked;
