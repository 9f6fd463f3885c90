<?xml version="1.0" encoding="UTF-8"?>
<!-- Makes the codec for Jackson 2 from the one for Jackson 3. The renames apply in order, to each line.
     A difference that is more than a name belongs in Jackson2Support and Jackson3Support. -->
<project default="generate">
  <target name="generate">
    <dependset>
      <srcfileset file="${ant.file}"/>
      <targetfileset dir="${jackson2.sources}" erroronmissingdir="false"/>
    </dependset>
    <copy todir="${jackson2.sources}" encoding="UTF-8">
      <fileset dir="src/main/java" includes="**/Jackson3*.java" excludes="**/Jackson3Support.java"/>
      <regexpmapper from="(.*)Jackson3(.*)" to="\1Jackson2\2"/>
      <filterchain>
        <tokenfilter>
          <replacestring from="Jackson3" to="Jackson2"/>
          <replacestring from="on Jackson 3" to="on Jackson 2.18 or a later 2.x"/>

          <!-- Packages and classes -->
          <replacestring from="tools.jackson.core.JacksonException" to="java.io.IOException"/>
          <replacestring from="tools.jackson" to="com.fasterxml.jackson"/>
          <replacestring from="deser.bean" to="deser.impl"/>
          <replacestring from="JacksonException" to="IOException"/>
          <replacestring from="DatabindException" to="JsonMappingException"/>
          <replacestring from="SerializationContext" to="SerializerProvider"/>
          <replacestring from="ValueDeserializerModifier" to="BeanDeserializerModifier"/>
          <replacestring from="ValueSerializerModifier" to="BeanSerializerModifier"/>
          <replacestring from="ValueDeserializer" to="JsonDeserializer"/>
          <replacestring from="ValueSerializer" to="JsonSerializer"/>

          <!-- The mapper and its features -->
          <replacestring from=".rebuild()" to=".copy()"/>
          <replacestring from=".addModule(" to=".registerModule("/>
          <replacestring from=".build()" to=""/>
          <replacestring from="(DateTimeFeature." to="(SerializationFeature."/>
          <replacestring from="(EnumFeature." to="(DeserializationFeature."/>
          <replacestring from="(StreamReadFeature." to="(JsonParser.Feature."/>
          <replaceregex pattern="import .*DateTimeFeature;" replace=""/>

          <!-- Methods -->
          <replacestring from="getString()" to="getText()"/>
          <replacestring from="writeName(" to="writeFieldName("/>
          <replacestring from="asParserOnFirstToken(context)" to="asParserOnFirstToken()"/>
          <replacestring from="TokenBuffer.forGeneration()" to="new TokenBuffer(mapper, false)"/>
          <replacestring from="has(StreamWriteCapability capability)" to="canWriteBinaryNatively()"/>

          <!-- Signatures -->
          <replacestring from="MapperConfig&lt;?> config, Annotated" to="Annotated"/>
          <replacestring from="BeanDescription.Supplier" to="BeanDescription"/>
          <replacestring from="bean.get()" to="bean"/>
          <replacestring from="public JsonGenerator write" to="public void write"/>
          <replacestring from="return this;" to=""/>
        </tokenfilter>
      </filterchain>
    </copy>
  </target>
</project>
