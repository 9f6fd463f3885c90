/** Erasing personal data, and the record of each erasure. */
@NullMarked
package io.github.firndb.erasure;

import org.jspecify.annotations.NullMarked;
