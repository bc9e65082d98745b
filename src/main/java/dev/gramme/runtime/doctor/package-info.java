/**
 * Says what is wrong with a cluster, and what to do, for {@code gramme doctor} and the console.
 *
 * <p>A node gathers the {@link dev.gramme.runtime.doctor.Evidence} from all members, and applies each {@link
 * dev.gramme.runtime.doctor.Rule} to it. Rules are functions without state. Any report may be missing, because a member
 * is down, overloaded or older, and the rules judge the rest. Their thresholds are beyond what normal load causes.
 *
 * <p>Some rules know a cause, such as a full disk. Others judge only the members' symptoms ({@link
 * dev.gramme.runtime.vitals.Vitals}), so that a fault that nobody foresaw is a finding too.
 */
@NullMarked
package dev.gramme.runtime.doctor;

import org.jspecify.annotations.NullMarked;
