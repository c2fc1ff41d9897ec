namespace ClusterLog.Broker.State.MessageIds;

/// <summary>Of the message ids in a partition's log: all below an offset had come when the log's clock showed a time.</summary>
/// <param name="End">The offset behind the last of them.</param>
/// <param name="ClockMs">The time, in milliseconds; see <see cref="MessageIdSpan.ClockMs"/>.</param>
internal readonly record struct MessageIdMark(long End, long ClockMs);
