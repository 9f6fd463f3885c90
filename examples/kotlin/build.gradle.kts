plugins {
    kotlin("jvm") version "2.4.21"
    kotlin("plugin.spring") version "2.4.21"
    application
}

val firnVersion = providers.gradleProperty("firnVersion").get()
val firnPlatform = providers.gradleProperty("firnPlatform").get()
val bootVersion = providers.gradleProperty("bootVersion").get()
val jackson = if (bootVersion.startsWith("3.")) "com.fasterxml.jackson" else "tools.jackson"

repositories {
    exclusiveContent {
        forRepository { maven(uri("firn-maven")) }
        filter { includeGroup("io.github.firndb") }
    }
    mavenCentral()
}

dependencies {
    implementation(platform("org.springframework.boot:spring-boot-dependencies:$bootVersion"))
    implementation("io.github.firndb:firn-spring-boot-starter:$firnVersion")
    implementation("$jackson.module:jackson-module-kotlin")
    testImplementation("io.github.firndb:firn-server:$firnVersion:$firnPlatform")

    implementation("org.springframework.boot:spring-boot-starter-actuator")
    implementation("org.springframework.boot:spring-boot-starter-jdbc")
    implementation("org.springframework.boot:spring-boot-starter-web")
    runtimeOnly("com.h2database:h2")
    testImplementation("org.springframework.boot:spring-boot-starter-test")
    testRuntimeOnly("org.junit.platform:junit-platform-launcher")
}

kotlin.compilerOptions {
    javaParameters = true
    allWarningsAsErrors = true
}

kotlin.jvmToolchain(25)

application.mainClass = "com.example.shop.ShopKt"

tasks.test {
    useJUnitPlatform()
    testLogging.setExceptionFormat("full")
}
