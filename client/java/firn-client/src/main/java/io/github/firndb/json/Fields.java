package io.github.firndb.json;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The fields of an object, in order. Two arrays are cheaper to fill and to copy than a
 * LinkedHashMap. Only its creator changes it, before it becomes part of a {@link Json}.
 */
final class Fields extends AbstractMap<String, Json> {
  private static final int SCANNED_MAX = 24;

  private String[] names;
  private Json[] values;
  private int size;

  /** A bit for each name, by its hash. It spares most searches for a missing name. */
  private long hashBits;

  /** Null while there are few enough names to scan. */
  private @Nullable Map<String, Integer> indexes;

  Fields() {
    this(12);
  }

  private Fields(int capacity) {
    names = new String[capacity];
    values = new Json[capacity];
  }

  /** Returns a copy with room for a few more fields. */
  Fields copy() {
    var copy = new Fields(size + 2);
    System.arraycopy(names, 0, copy.names, 0, size);
    System.arraycopy(values, 0, copy.values, 0, size);
    copy.size = size;
    copy.hashBits = hashBits;
    copy.indexes = indexes == null ? null : new HashMap<>(indexes);
    return copy;
  }

  Fields without(String name) {
    if (!containsKey(name)) {
      return this;
    }
    var rest = new Fields();
    for (int i = 0; i < size; i++) {
      if (!names[i].equals(name)) {
        rest.set(names[i], values[i]);
      }
    }
    return rest;
  }

  /** A name that is set again keeps its place. */
  void set(String name, Json value) {
    int index = indexOf(name);
    if (index >= 0) {
      values[index] = value;
      return;
    }
    if (size == names.length) {
      names = Arrays.copyOf(names, 2 * size);
      values = Arrays.copyOf(values, 2 * size);
    }
    names[size] = name;
    values[size] = value;
    size++;
    hashBits |= 1L << name.hashCode();
    if (size > SCANNED_MAX) {
      indexes = indexes == null ? new HashMap<>() : indexes;
      for (int i = indexes.size(); i < size; i++) {
        indexes.put(names[i], i);
      }
    }
  }

  @Override
  public @Nullable Json get(@Nullable Object name) {
    int index = name instanceof String text ? indexOf(text) : -1;
    return index < 0 ? null : values[index];
  }

  @Override
  public boolean containsKey(@Nullable Object name) {
    return get(name) != null;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public Set<Entry<String, Json>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public int size() {
        return size;
      }

      @Override
      public Iterator<Entry<String, Json>> iterator() {
        return new Entries();
      }
    };
  }

  private int indexOf(String name) {
    int hash = name.hashCode();
    if ((hashBits & (1L << hash)) == 0) {
      return -1;
    }
    if (indexes != null) {
      return indexes.getOrDefault(name, -1);
    }
    for (int i = 0; i < size; i++) {
      if (names[i].hashCode() == hash && names[i].equals(name)) {
        return i;
      }
    }
    return -1;
  }

  private final class Entries implements Iterator<Entry<String, Json>> {
    private int next;

    @Override
    public boolean hasNext() {
      return next < size;
    }

    @Override
    public Entry<String, Json> next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      int index = next++;
      return Map.entry(names[index], values[index]);
    }
  }
}
