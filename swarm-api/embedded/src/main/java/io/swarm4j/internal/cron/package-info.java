/** Reads the schedules of jobs, in the notations of crontab and Spring. */
@NullMarked
package io.swarm4j.internal.cron;

import org.jspecify.annotations.NullMarked;
