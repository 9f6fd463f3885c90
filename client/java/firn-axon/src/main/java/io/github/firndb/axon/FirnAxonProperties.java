package io.github.firndb.axon;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The Spring Boot properties under {@code firn.axon}.
 *
 * @param prefix the start of the application's stream names: a category and a dash
 * @param streamTags the tag keys that name streams, in order of preference; by default, all
 * @param erasableTags the keys of the tags that erasures may take from entities
 * @param removalsAcceptedUntil the time of the last removal that does not stop sourcing
 */
// A misspelt prefix would otherwise start the application with no events.
@ConfigurationProperties(prefix = "firn.axon", ignoreUnknownFields = false)
public record FirnAxonProperties(
    @DefaultValue(FirnEventStorageEngine.DEFAULT_PREFIX) String prefix,
    @Nullable List<String> streamTags,
    @DefaultValue List<String> erasableTags,
    @Nullable Instant removalsAcceptedUntil) {}
