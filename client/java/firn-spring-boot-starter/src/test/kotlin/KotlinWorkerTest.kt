package io.github.firndb.kotlin

import io.github.firndb.Payload
import io.github.firndb.group.Delivery
import io.github.firndb.spring.FirnAutoConfiguration
import io.github.firndb.spring.FirnWorker
import io.github.firndb.testing.FirnExtension
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.extension.RegisterExtension
import org.springframework.boot.autoconfigure.AutoConfigurations
import org.springframework.boot.test.context.runner.ApplicationContextRunner

/** .ci/gradle runs this in examples/kotlin. */
class KotlinWorkerTest {
    @JvmField @RegisterExtension
    val store = FirnExtension()

    class Suspending {
        @FirnWorker(group = "g")
        suspend fun on(delivery: Delivery<Payload>) {}
    }

    @Test
    fun refusesSuspendFunction() {
        ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(FirnAutoConfiguration::class.java))
            .withPropertyValues("firn.url=${store.url()}")
            .withBean(Suspending::class.java)
            .run { assertThat(it.startupFailure).hasStackTraceContaining("use runBlocking") }
    }
}
