using ClusterLog.Broker.State.Machines;

namespace ClusterLog.Broker.State.MessageIds;

/// <summary>
/// So much time has passed since the partition has message ids: the payload of an entry of kind Command. See
/// <see cref="MessageIds.MessageIdSpan"/>.
/// </summary>
/// <param name="ClockMs">The time on the log's clock, in milliseconds.</param>
/// <param name="KeepMs">For how long ids are to be kept, in milliseconds.</param>
internal readonly record struct MessageIdClockCommand(long ClockMs, long KeepMs) : IPartitionCommand;
