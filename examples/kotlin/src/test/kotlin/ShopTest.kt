package com.example.shop

import io.github.firndb.append.NewEvent
import io.github.firndb.json.Json
import io.github.firndb.testing.FirnExtension
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.extension.RegisterExtension
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.boot.test.context.SpringBootTest
import org.springframework.boot.test.context.TestConfiguration
import org.springframework.boot.test.web.server.LocalServerPort
import org.springframework.context.annotation.Bean
import org.springframework.context.annotation.Primary
import org.springframework.http.MediaType
import org.springframework.jdbc.core.JdbcTemplate
import org.springframework.test.annotation.DirtiesContext
import org.springframework.test.context.DynamicPropertyRegistry
import org.springframework.test.context.DynamicPropertySource
import org.springframework.web.client.RestClient
import java.io.IOException
import java.net.URI

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
@DirtiesContext // The server ends with this class, so the application must end too.
class ShopTest(@LocalServerPort private val port: Int, @Autowired private val jdbc: JdbcTemplate) {
    companion object {
        @JvmField @RegisterExtension
        val firn = FirnExtension()

        @JvmStatic
        @DynamicPropertySource
        fun connect(properties: DynamicPropertyRegistry) = properties.add("firn.url", firn::url)
    }

    @TestConfiguration
    class Mail {
        @Bean
        @Primary
        fun failingMailer() = object : Mailer() {
            override fun send(order: String) {
                if (order == "order-unmailed") throw IOException("the mail server is down")
            }
        }
    }

    @Test
    fun `places an order once`() {
        assertThat(place("1", key = "a", cents = 100)).isEqualTo(200)
        assertThat(place("1", key = "a", cents = 100)).isEqualTo(200)
        assertThat(place("1", key = "b", cents = 100)).isEqualTo(409)
        assertThat(events("order-1")).containsExactly(Placed(100, coupon = null))
        firn.client().groups().waitFor("invoices")
        assertThat(invoices("order-1")).hasSize(1)

        firn.client().append(NewEvent.of("order-1", Cancelled))
        firn.client().groups().waitFor("invoices")
        assertThat(invoices("order-1")).isEmpty()
    }

    @Test
    fun `reads an event from before two of its fields`() {
        firn.client().append(NewEvent.of("order-old", "Placed", Json.parse("""{"cents": 5}""")))
        assertThat(events("order-old")).containsExactly(Placed(5, null, "EUR"))
    }

    @Test
    fun `keeps no row of a failed attempt`() {
        place("unmailed", key = "a", cents = 7)
        assertThat(firn.client().groups().waitFor("invoices")).describedAs("parked events").isOne()
        assertThat(invoices("order-unmailed")).isEmpty()
    }

    @Test
    fun `is healthy`() {
        val health = Json.parse(URI("http://127.0.0.1:$port/actuator/health").toURL().readText())
        assertThat(health["components"]["firn"]["status"].asString()).isEqualTo("UP")
    }

    private fun place(id: String, key: String, cents: Long): Int? = RestClient.create()
        .post()
        .uri("http://127.0.0.1:$port/orders/$id")
        .header("Idempotency-Key", key)
        .contentType(MediaType.APPLICATION_JSON)
        .body("""{"cents": $cents}""")
        .exchange { _, response -> response.statusCode.value() }

    private fun events(stream: String) = firn.client().read(stream).`as`(OrderEvent::class.java).map { it.data() }

    private fun invoices(order: String) = jdbc.queryForList("SELECT * FROM invoices WHERE id = ?", order)
}
