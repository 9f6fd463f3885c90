/** One unchecked exception for each kind of error. All extend {@code FirnException}. */
@NullMarked
package io.github.firndb.error;

import org.jspecify.annotations.NullMarked;
