package io.github.firndb.decide;

import io.github.firndb.CommandId;
import io.github.firndb.codec.Codec;
import io.github.firndb.internal.Passed;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The fingerprints by which a node tells a retry from another command with the same id. */
record Mark(CommandId command, UUID target, @Nullable UUID input) {
  /** Returns null for a command without an id. */
  static @Nullable Mark of(Command command, Codec codec) {
    CommandId id = command.id;
    Passed given = command.input;
    if (id == null) {
      if (given != null) {
        throw new IllegalArgumentException("the command has an input but no id; set both");
      }
      return null;
    }
    UUID input = given == null ? null : given.encode(value -> fingerprint(id, value, codec));
    return new Mark(id, Fingerprints.ofTarget(id, command.target), input);
  }

  private static UUID fingerprint(CommandId id, Object input, Codec codec) {
    try {
      return Fingerprints.ofInput(id, Inputs.encode(input, codec));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "the command's input cannot be compared: " + e.getMessage(), e);
    }
  }

  Mark withInput(UUID other) {
    return new Mark(command, target, other);
  }

  /** Returns the fields for an append, which are also the parameters of a look-up. */
  Map<String, String> fields() {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("id", command.eventId(0).toString());
    fields.put("target", target.toString());
    if (input != null) {
      fields.put("input", input.toString());
    }
    return fields;
  }
}
