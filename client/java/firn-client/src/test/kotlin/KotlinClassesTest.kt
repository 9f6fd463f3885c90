package io.github.firndb.kotlin

import com.fasterxml.jackson.annotation.JsonCreator
import com.fasterxml.jackson.annotation.JsonIgnore
import com.fasterxml.jackson.annotation.JsonProperty
import com.fasterxml.jackson.annotation.JsonValue
import io.github.firndb.Payload
import io.github.firndb.append.NewEvent
import io.github.firndb.codec.Codec
import io.github.firndb.codec.EventType
import io.github.firndb.codec.UnknownType
import io.github.firndb.decide.Command
import io.github.firndb.decide.Decider
import io.github.firndb.error.IdReusedException
import io.github.firndb.internal.EventClasses
import io.github.firndb.json.Json
import io.github.firndb.testing.FirnExtension
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.junit.jupiter.api.DynamicTest.dynamicTest
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.TestFactory
import org.junit.jupiter.api.extension.RegisterExtension
import java.io.File
import java.math.BigDecimal
import java.net.URLClassLoader
import java.time.Instant
import java.util.Optional
import java.util.UUID
import java.util.function.Function
import kotlin.time.Duration.Companion.seconds

/** .ci/gradle runs this in examples/kotlin: with Jackson 2 on Spring Boot 3, and 3 on Boot 4. */
class KotlinClassesTest {
    sealed interface Account

    data class Opened(val owner: String, val note: String?) : Account

    data object Closed : Account

    object Frozen : Account {
        val reason = "a constant"
    }

    @EventType("Limited", schema = 2)
    data class Limit(val cents: Long = 50) : Account

    @UnknownType data class Other(val data: Payload) : Account

    @UnknownType data object Skipped

    @JvmRecord data class Recorded(val isOpen: Boolean, val note: String?, val count: Int = 3)

    data class Names(val isOpen: Boolean, val isbn: String, val xAxis: Int, val URL: String)

    data class Hidden(private val a: Int = 0)

    data class Internal(internal val a: Int = 0)

    data class Renamed(@param:JsonProperty("b") val a: Int, @JsonIgnore val skipped: Int = 0)

    data class Cents(@get:JsonValue val value: Long)

    data class Priced(val price: Cents, val inner: Opened?)

    data class Items(val loose: List<String?>, val strict: List<String>)

    data class Nested(val rows: Map<String, List<String?>>, val any: List<Any> = listOf())

    data class Defaults(val count: Int = 3, val note: String? = "none")

    data class Exact(val sum: BigDecimal, val at: Instant, val tags: Set<String>, val raw: ByteArray)

    data class Wrapped(val value: Json, val text: Optional<String>)

    data class Helpers(val items: List<Int>) {
        val isEmpty
            get() = items.isEmpty()

        val sum by lazy { items.sum() }

        @JsonIgnore val first = items.firstOrNull()
    }

    data class BodyValue(val a: Int) {
        val id: UUID = UUID.randomUUID()
    }

    data class BodyVariable(val a: Int) {
        var note = ""
    }

    sealed class Stamped {
        val at: Instant = Instant.now()
    }

    data class Inheriting(val a: Int) : Stamped()

    data class PrivateBody(val a: Int) {
        private val id: UUID = UUID.randomUUID()
    }

    data class Created @JsonCreator constructor(@param:JsonProperty("cents") val cents: Long)

    class Plain(val cents: Long, val note: String?)

    data class Holder<T>(val items: T)

    @JvmInline value class Id(val text: String)

    data class WithId(val id: Id)

    data class WithIds(val ids: List<Id>)

    data class WithUnsigned(val count: UInt)

    data class WithDuration(val wait: kotlin.time.Duration?)

    data class WithInstant(val at: kotlin.time.Instant)

    class PlainWithId(val id: Id)

    class Money(private val cents: Long = 0, val currency: String)

    class Noted(private val note: String?, val currency: String)

    class Tally(val name: String) {
        private var count = 0
    }

    open class Counting {
        private var count = 0
    }

    data class Counted(val a: Int) : Counting()

    enum class Plan(val size: UInt) { SMALL(1u) }

    data class Planned(val plan: Plan, @JvmField val seats: Int) {
        @JsonIgnore private val twice = 2 * seats
    }

    data class Cached @JsonCreator constructor(@param:JsonProperty("a") val a: Int) {
        private val cache = mutableListOf(a)
    }

    private data object Gone

    data class Door(val isOpen: Boolean)

    companion object {
        @JvmField @RegisterExtension
        val store = FirnExtension()
    }

    private val codec = Codec.detect()

    @TestFactory
    fun stores() = listOf(
        Opened("ann", null) to """{"owner":"ann","note":null}""",
        Closed to "{}",
        Frozen to "{}",
        Recorded(true, null) to """{"isOpen":true,"note":null,"count":3}""",
        Names(true, "1", 2, "u") to """{"isOpen":true,"isbn":"1","xAxis":2,"URL":"u"}""",
        Items(listOf(null), listOf()) to """{"loose":[null],"strict":[]}""",
        Nested(mapOf("a" to listOf(null))) to """{"rows":{"a":[null]},"any":[]}""",
        Defaults(0, null) to """{"count":0,"note":null}""",
        Exact(BigDecimal("1.10"), Instant.EPOCH, setOf("b", "a"), byteArrayOf(1)) to
            """{"sum":1.10,"at":"1970-01-01T00:00:00.000000Z","tags":["a","b"],"raw":"AQ=="}""",
        Wrapped(Json.NULL, Optional.empty()) to """{"value":null,"text":null}""",
        Helpers(listOf(1)) to """{"items":[1]}""",
        Plain(1, null) to """{"cents":1,"note":null}""",
        Renamed(1) to """{"b":1}""",
        Priced(Cents(1), null) to """{"price":1,"inner":null}""",
        Created(1) to """{"cents":1}""",
        Planned(Plan.SMALL, 2) to """{"plan":"SMALL","seats":2}""",
        Cached(1) to """{"a":1}""",
        Gone to "{}",
        Holder("a") to """{"items":"a"}""",
    )
        .map { (value, json) ->
            dynamicTest(value.javaClass.simpleName) { assertThat(encode(value)).isEqualTo(json) }
        }

    @TestFactory
    fun refusesToStore() = listOf(
        BodyValue(1) to "primary constructor",
        BodyVariable(1) to "primary constructor",
        Inheriting(1) to "primary constructor",
        PrivateBody(1) to "without \"id\"",
        Hidden() to "make the property public",
        Money(500, "EUR") to "without \"cents\"",
        Noted("a", "EUR") to "without \"note\"",
        Tally("a") to "without \"count\"",
        Counted(1) to "without \"count\"",
        Id("a") to "value class",
        WithId(Id("a")) to "value class",
        WithIds(listOf(Id("a"))) to "value class",
        WithUnsigned(UInt.MAX_VALUE) to "unsigned number",
        WithDuration(1.seconds) to "java.time",
        WithInstant(kotlin.time.Instant.fromEpochSeconds(1)) to "java.time",
        PlainWithId(Id("a")) to "value class",
    )
        .map { (value, message) ->
            dynamicTest(value.javaClass.simpleName) {
                assertThatThrownBy { encode(value) }.hasMessageContaining(message)
            }
        }

    @TestFactory
    fun reads() = listOf(
        """{"owner":"ann"}""" to Opened("ann", null),
        "{}" to Defaults(3, "none"),
        """{"isOpen":false}""" to Recorded(false, null, 3),
        """{"value":1,"text":null}""" to Wrapped(Json.of(1), Optional.empty()),
        """{"value":1}""" to Wrapped(Json.of(1), Optional.empty()),
    )
        .map { (json, value) ->
            dynamicTest(json) { assertThat(decode(json, value.javaClass)).isEqualTo(value) }
        }

    @TestFactory
    fun refusesToRead() = listOf(
        Triple(Opened::class, "{}", "missing, and is not nullable"),
        Triple(Opened::class, """{"owner":null}""", "null, but is not nullable"),
        Triple(Opened::class, """{"owner":1}""", "/owner"),
        Triple(Opened::class, """{"owner":"ann","x":1}""", "no such field"),
        Triple(Closed::class, """{"x":1}""", "no such field"),
        Triple(Wrapped::class, "{}", "/value: the field is missing"),
        Triple(Priced::class, """{"price":1,"inner":{}}""", "/inner/owner: the field is missing"),
        Triple(Priced::class, """{"price":"1"}""", "/price"),
        Triple(Plain::class, "{}", "missing"),
        Triple(Recorded::class, "{}", "missing"),
        Triple(Defaults::class, """{"count":null}""", "null"),
        Triple(Defaults::class, """{"count":1.5}""", "/count"),
        Triple(Items::class, """{"loose":[],"strict":[null]}""", "null"),
        Triple(Nested::class, """{"rows":{"a":null}}""", "null"),
        Triple(Nested::class, """{"rows":{},"any":[null]}""", "null"),
        Triple(WithId::class, """{"id":"a"}""", "value class"),
        Triple(WithIds::class, """{"ids":["a"]}""", "value class"),
    )
        .map { (type, json, message) ->
            dynamicTest("${type.simpleName} $json") {
                assertThatThrownBy { decode(json, type.java) }.hasMessageContaining(message)
            }
        }

    @Test
    fun neverLeavesOutAnInternalProperty() { // only some versions of the module see it
        val result = runCatching { encode(Internal()) }.getOrElse { it.message }
        assertThat(result).containsAnyOf("""{"a":0}""", "make the property public")
    }

    @Test
    fun readsStateThatHasGainedFields() {
        fun state(json: String) = codec.decodeState(json.toByteArray(), Defaults::class.java)
        assertThat(state("""{"count":1,"other":2}""")).isEqualTo(Defaults(1))
        assertThatThrownBy { state("""{"cuont":1}""") }.hasMessageContaining("but has count")
    }

    @Test
    fun appendsAndReadsSealedInterface() {
        val firn = store.client()
        for (event in listOf(Opened("ann", null), Closed, Frozen, Limit())) {
            firn.append(NewEvent.of("account-1", event))
        }
        firn.append(NewEvent.of("account-1", "Renamed"))

        val events = firn.read("account-1").`as`(Account::class.java).toList()
        assertThat(events.map { it.type() })
            .containsExactly("Opened", "Closed", "Frozen", "Limited", "Renamed")
        assertThat(events.map { it.data() }).startsWith(Opened("ann", null), Closed, Frozen, Limit(50))
        assertThat(events[1].data()).isSameAs(Closed)
        assertThat(decode("{}", Gone::class.java)).isSameAs(Gone)
        assertThat(events[4].data()).isInstanceOf(Other::class.java)
        assertThat(firn.read("account-1").`as`(Skipped::class.java).first().data()).isSameAs(Skipped)
    }

    @Test
    fun takesNoLibraryClassForAnEvent() {
        for (data in listOf("a" to 1, emptyList<Int>(), Unit, Plain(1, null))) {
            assertThatThrownBy { NewEvent.of("account-1", data) }.hasMessageContaining("data class")
        }
    }

    @Test
    fun tellsRetryFromAnotherInput() {
        fun decide(input: Any) = store.client().decide(
            Command.on("account-2").id("open").input(input),
            Decider.of({ 0 }) { count, _ -> count + 1 },
        ) {
            listOf(NewEvent.of("account-2", Closed))
        }
        decide(Opened("ann", null))
        assertThat(decide(Opened("ann", null)).repeated()).isTrue()
        for (other in listOf(Opened("ann", ""), Closed, Helpers(listOf(1)))) {
            assertThatThrownBy { decide(other) }.isInstanceOf(IdReusedException::class.java)
        }
    }

    /** Runs in a class loader that lacks the module. */
    class WithoutModule : Function<Int, String?> {
        private val values =
            listOf(Recorded(true, "a"), Recorded(true, null), Opened("ann", null), Defaults(1, null), Door(true))

        override fun apply(index: Int) = runCatching { String(EventClasses.encode(values[index], Codec.detect())) }
            .getOrElse { it.message }
    }

    @Test
    fun namesTheMissingModule() {
        val jars =
            System.getProperty("java.class.path")
                .split(File.pathSeparator)
                .filterNot { "jackson-module-kotlin" in it || "kotlin-reflect" in it }
                .map { File(it).toURI().toURL() }
        URLClassLoader(jars.toTypedArray(), ClassLoader.getPlatformClassLoader()).use { loader ->
            @Suppress("UNCHECKED_CAST")
            val encode =
                loader.loadClass(WithoutModule::class.java.name).getConstructor().newInstance()
                    as Function<Int, String>
            assertThat(encode.apply(0)).isEqualTo("""{"isOpen":true,"note":"a","count":3}""")
            for (index in 1..4) {
                assertThat(encode.apply(index)).contains("add the dependency", "jackson-module-kotlin")
            }
        }
    }

    private fun encode(value: Any) = String(EventClasses.encode(value, codec))

    private fun decode(json: String, type: Class<*>): Any = codec.decode(json.toByteArray(), type)
}
