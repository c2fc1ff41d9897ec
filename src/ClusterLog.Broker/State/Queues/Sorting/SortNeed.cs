using ClusterLog.Broker.State.Queues.Delays;

namespace ClusterLog.Broker.State.Queues.Sorting;

/// <summary>What a queue's <see cref="Backlog"/> wants done next, off its shard: one of two things, or nothing.</summary>
/// <param name="Delayed">Its delayed records. To be touched on the partition's shard only.</param>
/// <param name="HasTimetable">Whether these count on their timetable.</param>
/// <param name="Exchange">What is to go there, and to come from there.</param>
/// <param name="Task">What is to be read from the log.</param>
internal sealed record SortNeed(DelayedWindow Delayed, bool HasTimetable, TimetableExchange? Exchange, SortTask? Task);
