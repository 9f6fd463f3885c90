package com.example.shop

import io.github.firndb.Firn
import io.github.firndb.append.NewEvent
import io.github.firndb.decide.Command
import io.github.firndb.decide.Decider
import org.springframework.http.HttpStatus
import org.springframework.web.bind.annotation.PathVariable
import org.springframework.web.bind.annotation.PostMapping
import org.springframework.web.bind.annotation.RequestBody
import org.springframework.web.bind.annotation.RequestHeader
import org.springframework.web.bind.annotation.RestController
import org.springframework.web.server.ResponseStatusException

sealed interface OrderEvent

data class Placed(val cents: Long, val coupon: String?, val currency: String = "EUR") : OrderEvent

data object Cancelled : OrderEvent

data class PlaceOrder(val cents: Long, val coupon: String?)

@RestController
class Orders(private val firn: Firn) {
    private val isPlaced =
        Decider.of(OrderEvent::class.java, { false }) { _, event -> event.data() is Placed }

    @PostMapping("/orders/{id:\\w{1,34}}")
    fun place(
        @PathVariable id: String,
        @RequestHeader("Idempotency-Key") key: String,
        @RequestBody order: PlaceOrder,
    ) {
        firn.decide(Command.on("order-$id").id("$id $key").input(order), isPlaced) { placed ->
            if (placed) throw ResponseStatusException(HttpStatus.CONFLICT, "The order exists.")
            listOf(NewEvent.of("order-$id", Placed(order.cents, order.coupon)))
        }
    }
}
