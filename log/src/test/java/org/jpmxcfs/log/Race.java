package org.jpmxcfs.log;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A scenario with threads, which {@code RacesIT} repeats under a controlled scheduler.
 *
 * <p>It runs on a new instance each time, and must end all threads that it starts. The class is
 * initialized without the scheduler: static fields hold what is slow to make, or starts threads of
 * a library. Fray cannot run a {@code Semaphore} with several waiters, nor a thread that overrides
 * {@code run}. The clock is simulated: it hardly moves while any thread can run, and otherwise
 * jumps to the next time-out.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Race {
    /** How many schedules the short search tries. */
    int schedules();

    /** When it must have ended, by the simulated clock. A lost wake-up or a deadlock ends later. */
    long millisMax() default 1_000;
}
