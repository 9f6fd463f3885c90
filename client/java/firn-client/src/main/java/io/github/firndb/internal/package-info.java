/** What the packages of the client share. It is not API, and can change in any release. */
@NullMarked
package io.github.firndb.internal;

import org.jspecify.annotations.NullMarked;
