package io.github.firndb;

/**
 * Something that needs attention although the call succeeded.
 *
 * @param kind a stable name that programs can compare
 * @param message what happened and what to do
 */
public record Warning(String kind, String message) {}
