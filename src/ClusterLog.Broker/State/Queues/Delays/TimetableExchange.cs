using ClusterLog.Broker.State.Queues.Sorting;

namespace ClusterLog.Broker.State.Queues.Delays;

/// <summary>What a <see cref="DelayedWindow"/> gives to its <see cref="Timetable"/>, and wants of it.</summary>
/// <param name="Records">On the way there those to be kept, in any order; on the way back the earliest ones.</param>
/// <param name="Wanted">How many are to come back at most.</param>
/// <param name="RunRecords">How many the window gives at a time, about.</param>
/// <param name="IsFirst">Whether the timetable is to be a new one: what is there was another window's.</param>
internal sealed record TimetableExchange(List<SortedRecord> Records, int Wanted, int RunRecords, bool IsFirst);
