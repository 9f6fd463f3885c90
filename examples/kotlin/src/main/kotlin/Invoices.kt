package com.example.shop

import io.github.firndb.group.Delivery
import io.github.firndb.group.Group
import io.github.firndb.spring.FirnWorker
import org.springframework.context.annotation.Bean
import org.springframework.jdbc.core.JdbcTemplate
import org.springframework.stereotype.Component
import org.springframework.transaction.annotation.Transactional

@Component
class Mailer {
    fun send(order: String) = println("The invoice of $order has changed.")
}

@Component
class Invoices(private val jdbc: JdbcTemplate, private val mailer: Mailer) {
    @Bean fun invoicesGroup(): Group = Group.named("invoices").category("order").maxAttempts(3)

    /** Delivery is at least once, so both statements are idempotent. */
    @Transactional
    @FirnWorker(group = "invoices")
    fun update(delivery: Delivery<OrderEvent>) {
        val order = delivery.event().stream()
        when (val event = delivery.event().data()) {
            is Placed -> jdbc.update("MERGE INTO invoices VALUES (?, ?)", order, event.cents)
            Cancelled -> jdbc.update("DELETE FROM invoices WHERE id = ?", order)
        }
        mailer.send(order)
    }
}
