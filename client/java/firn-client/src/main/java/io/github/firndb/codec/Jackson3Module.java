package io.github.firndb.codec;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonSetter;
import io.github.firndb.codec.Jackson3Support.ContextualReader;
import io.github.firndb.codec.Jackson3Support.ContextualWriter;
import io.github.firndb.internal.KotlinClasses;
import io.github.firndb.json.Json;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.CreatorProperty;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.PropertyValueBuffer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.type.ArrayType;
import tools.jackson.databind.type.TypeFactory;
import tools.jackson.databind.util.StdConverter;
import tools.jackson.databind.util.TokenBuffer;

/** Applies {@link ClassRules} and {@link Scalars} to Jackson. */
final class Jackson3Module extends SimpleModule {
  private static final long serialVersionUID = 1;

  private final ClassRules rules;

  Jackson3Module(ClassRules rules) {
    super("firn");
    this.rules = rules;
    addSerializer(Json.class, new ExactWriter(null));
    addDeserializer(Json.class, new JsonReader(null));
    setDeserializerModifier(new Reading());
    setSerializerModifier(new Writing());
  }

  @Override
  public void setupModule(SetupContext context) {
    super.setupModule(context);
    context.insertAnnotationIntrospector(new Required());
    context.appendAnnotationIntrospector(new NotNull()); // last, so that @JsonSetter wins
  }

  /** An application's own serializers and deserializers stay in charge. */
  private static boolean isBuiltIn(Object handler) {
    return handler.getClass().getName().startsWith("tools.jackson.");
  }

  private static void checkStorable(Class<?> type, Object handler) {
    if (isBuiltIn(handler)) {
      KotlinClasses.checkStorable(type);
    }
  }

  private static boolean hasFormat(
      MapperConfig<?> config, @Nullable BeanProperty property, Class<?> type) {
    JsonFormat.Value format = format(config, property, type);
    return format.hasShape() || format.hasPattern();
  }

  private static JsonFormat.Value format(
      MapperConfig<?> config, @Nullable BeanProperty property, Class<?> type) {
    return property == null
        ? config.getDefaultPropertyFormat(type)
        : property.findPropertyFormat(config, type);
  }

  private @Nullable Component component(Annotated member) {
    return member instanceof AnnotatedParameter parameter
        ? rules.component(parameter.getMember(), parameter.getIndex())
        : null;
  }

  private final class Required extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1;

    @Override
    public @Nullable Boolean hasRequiredMarker(MapperConfig<?> config, AnnotatedMember member) {
      Component component = component(member);
      return component == null ? null : component.required();
    }
  }

  private final class NotNull extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1;

    @Override
    public JsonSetter.Value findSetterInfo(MapperConfig<?> config, Annotated member) {
      Component component = component(member);
      return component == null ? JsonSetter.Value.empty() : component.nulls();
    }

    @Override
    public @Nullable Object findDeserializationConverter(MapperConfig<?> config, Annotated member) {
      Component component = component(member);
      return component != null && component.needsItemCheck()
          ? new ItemCheck(component, member.getType())
          : null;
    }
  }

  private static final class ItemCheck extends StdConverter<Object, Object> {
    private final Component component;
    private final JavaType type;

    ItemCheck(Component component, JavaType type) {
      this.component = component;
      this.type = type;
    }

    @Override
    public Object convert(Object value) {
      Component.checkItems(value, component.type());
      return value;
    }

    @Override
    public JavaType getInputType(TypeFactory types) {
      return type;
    }
  }

  private final class JsonReader extends ContextualReader<Json> {
    private final @Nullable Json nullValue;

    JsonReader(@Nullable Json nullValue) {
      this.nullValue = nullValue;
    }

    @Override
    public ValueDeserializer<?> createContextual(
        DeserializationContext context, @Nullable BeanProperty property) {
      Component component = property == null ? null : component(property.getMember());
      return component != null && component.hasJsonItems() ? new JsonReader(Json.NULL) : this;
    }

    @Override
    public Json deserialize(JsonParser parser, DeserializationContext context)
        throws JacksonException {
      return Jackson3Tokens.read(parser);
    }

    @Override
    public @Nullable Json getNullValue(DeserializationContext context) {
      return nullValue;
    }

    @Override
    public Object getEmptyValue(DeserializationContext context) {
      return Json.NULL;
    }
  }

  private final class Reading extends ValueDeserializerModifier {
    private static final long serialVersionUID = 1;

    @Override
    public BeanDeserializerBuilder updateBuilder(
        DeserializationConfig config,
        BeanDescription.Supplier bean,
        BeanDeserializerBuilder builder) {
      if (bean.getType().isAbstract() || builder.getValueInstantiator().canCreateUsingDelegate()) {
        return builder;
      }
      ValueInstantiator creator = builder.getValueInstantiator();
      rules.checkReadable(bean.getBeanClass(), creator.canInstantiate());
      Object singleton = KotlinClasses.instance(bean.getBeanClass());
      if (singleton != null) {
        builder.setValueInstantiator(new SingletonCreator(creator, singleton));
      } else if (rules.appliesKotlin(bean.getBeanClass()) && creator.canCreateFromObjectWith()) {
        builder.setValueInstantiator(new RequiredCheck(creator));
        refuseHidden(bean.get());
      }
      builder
          .getProperties()
          .forEachRemaining(property -> {
            if (!(property instanceof CreatorProperty) && !bean.getBeanClass().isRecord()) {
              throw rules.outsideCreator(bean.getBeanClass(), property.getName());
            }
          });
      return builder;
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
        DeserializationConfig config,
        BeanDescription.Supplier bean,
        ValueDeserializer<?> original) {
      checkStorable(bean.getBeanClass(), original);
      if (original instanceof ValueInstantiator.Gettable source) {
        ValueInstantiator creator = source.getValueInstantiator();
        if (creator != null && WrapperReader.appliesTo(creator)) {
          return new WrapperReader(original, creator);
        }
      }
      return exact(bean.getBeanClass(), original);
    }

    @Override
    public ValueDeserializer<?> modifyArrayDeserializer(
        DeserializationConfig config,
        ArrayType type,
        BeanDescription.Supplier bean,
        ValueDeserializer<?> original) {
      return exact(type.getRawClass(), original);
    }

    @Override
    public KeyDeserializer modifyKeyDeserializer(
        DeserializationConfig config, JavaType type, KeyDeserializer original) {
      if (!type.isTypeOrSubTypeOf(Number.class) || !isBuiltIn(original)) {
        return original;
      }
      return new KeyDeserializer() {
        @Override
        public Object deserializeKey(String name, DeserializationContext context)
            throws JacksonException {
          return Scalars.key(name, original.deserializeKey(name, context));
        }
      };
    }

    private void refuseHidden(BeanDescription bean) {
      List<String> written = new ArrayList<>();
      List<String> optional = new ArrayList<>();
      for (BeanPropertyDefinition property : bean.findProperties()) {
        if (property.couldSerialize()) {
          written.add(property.getInternalName());
        } else if (property.hasConstructorParameter() && !property.isRequired()) {
          optional.add(property.getInternalName());
        }
      }
      rules.refuseHidden(bean.getBeanClass(), written, optional, bean.getIgnoredPropertyNames());
    }

    private static ValueDeserializer<?> exact(Class<?> type, ValueDeserializer<?> original) {
      Function<Json, ?> reader = Scalars.reader(type);
      return reader != null && isBuiltIn(original)
          ? new ExactReader(type, reader, original)
          : original;
    }
  }

  /** Kotlin's module cannot read a private object, and by default copies one in Jackson 2. */
  private static final class SingletonCreator extends ValueInstantiator.Delegating {
    private static final long serialVersionUID = 1;

    private final transient Object instance;

    SingletonCreator(ValueInstantiator creator, Object instance) {
      super(creator);
      this.instance = instance;
    }

    @Override
    public Object createUsingDefault(DeserializationContext context) {
      return instance;
    }
  }

  /** Kotlin's module would treat a missing field as null, even if it is required. */
  private static final class RequiredCheck extends ValueInstantiator.Delegating {
    private static final long serialVersionUID = 1;

    RequiredCheck(ValueInstantiator creator) {
      super(creator);
    }

    @Override
    public Object createFromObjectWith(
        DeserializationContext context, SettableBeanProperty[] fields, PropertyValueBuffer values)
        throws JacksonException {
      for (SettableBeanProperty field : fields) {
        boolean isOptional = field.getType().isReferenceType();
        if (field.isRequired() && !isOptional && !values.hasParameter(field)) {
          return context.reportInputMismatch(field, "the field is missing");
        }
      }
      return delegate().createFromObjectWith(context, fields, values);
    }
  }

  private static final class ExactReader extends ContextualReader<Object> {
    private final Class<?> type;
    private final Function<Json, ?> reader;
    private final ValueDeserializer<?> original;

    ExactReader(Class<?> type, Function<Json, ?> reader, ValueDeserializer<?> original) {
      this.type = type;
      this.reader = reader;
      this.original = original;
    }

    @Override
    public ValueDeserializer<?> createContextual(
        DeserializationContext context, @Nullable BeanProperty property) throws DatabindException {
      return hasFormat(context.getConfig(), property, type)
          ? new FormatReader(
              type,
              format(context.getConfig(), property, type),
              context.handleSecondaryContextualization(
                  original, property, context.constructType(type)))
          : this;
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context)
        throws JacksonException {
      return reader.apply(Jackson3Tokens.read(parser));
    }

    @Override
    public @Nullable Object getEmptyValue(DeserializationContext context) throws DatabindException {
      return original.getEmptyValue(context);
    }
  }

  private static final class FormatReader extends ValueDeserializer<Object> {
    private final Class<?> type;
    private final JsonFormat.Value format;
    private final ValueDeserializer<?> original;

    FormatReader(Class<?> type, JsonFormat.Value format, ValueDeserializer<?> original) {
      this.type = type;
      this.format = format;
      this.original = original;
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context)
        throws JacksonException {
      TokenBuffer value = context.bufferAsCopyOfValue(parser);
      Formats.check(Jackson3Tokens.read(value.asParserOnFirstToken(context)), type, format);
      return original.deserialize(value.asParserOnFirstToken(context), context);
    }
  }

  /**
   * Reads a class that wraps one number or boolean. Jackson would pass a BigDecimal through a
   * double, and convert a string.
   */
  private static final class WrapperReader extends DelegatingDeserializer {
    private static final long serialVersionUID = 1;

    private final transient ValueInstantiator creator;

    WrapperReader(ValueDeserializer<?> original, ValueInstantiator creator) {
      super(original);
      this.creator = creator;
    }

    static boolean appliesTo(ValueInstantiator creator) {
      return creator.canCreateFromBigDecimal()
          || creator.canCreateFromInt()
          || creator.canCreateFromLong()
          || creator.canCreateFromDouble()
          || creator.canCreateFromBoolean();
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> original) {
      return new WrapperReader(original, creator);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context)
        throws JacksonException {
      if (parser.currentToken().isNumeric() && creator.canCreateFromBigDecimal()) {
        return creator.createFromBigDecimal(context, parser.getDecimalValue());
      }
      boolean takesStrings = creator.canCreateFromString() || creator.canCreateUsingDelegate();
      if (parser.hasToken(JsonToken.VALUE_STRING) && !takesStrings) {
        return context.reportInputMismatch(this, "found a string");
      }
      return super.deserialize(parser, context);
    }
  }

  private final class Writing extends ValueSerializerModifier {
    private static final long serialVersionUID = 1;

    @Override
    public List<BeanPropertyWriter> changeProperties(
        SerializationConfig config,
        BeanDescription.Supplier bean,
        List<BeanPropertyWriter> writers) {
      for (BeanPropertyDefinition property : bean.get().findProperties()) {
        boolean isParameter = property.hasConstructorParameter();
        if (!property.isExplicitlyIncluded()
            && rules.isDerived(bean.getBeanClass(), property.getInternalName(), isParameter)) {
          writers.removeIf(writer -> writer.getName().equals(property.getName()));
        }
      }
      return writers;
    }

    @Override
    public ValueSerializer<?> modifySerializer(
        SerializationConfig config, BeanDescription.Supplier bean, ValueSerializer<?> original) {
      checkStorable(bean.getBeanClass(), original);
      return bean.getBeanClass() == Instant.class && isBuiltIn(original)
          ? new ExactWriter(original)
          : original;
    }
  }

  /** Writes a Json or an Instant as {@link Json#of} does. */
  private static final class ExactWriter extends ContextualWriter<Object> {
    private final @Nullable ValueSerializer<?> original;

    ExactWriter(@Nullable ValueSerializer<?> original) {
      this.original = original;
    }

    @Override
    public ValueSerializer<?> createContextual(
        SerializationContext context, @Nullable BeanProperty property) throws DatabindException {
      return original != null && hasFormat(context.getConfig(), property, Instant.class)
          ? context.handleSecondaryContextualization(original, property)
          : this;
    }

    @Override
    public void serialize(Object value, JsonGenerator generator, SerializationContext context)
        throws JacksonException {
      generator.writeEmbeddedObject(Json.of(value));
    }
  }
}
