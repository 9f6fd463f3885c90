/** Sends requests to a cluster, with failover and safe retries. Not part of the public API. */
@NullMarked
package io.github.firndb.internal.http;

import org.jspecify.annotations.NullMarked;
