/** Temporary servers and other support for an application's tests. */
@NullMarked
package io.github.firndb.testing;

import org.jspecify.annotations.NullMarked;
