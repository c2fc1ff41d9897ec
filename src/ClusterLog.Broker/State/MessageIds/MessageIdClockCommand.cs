using ClusterLog.Broker.State.Machines;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.MessageIds;

/// <summary>
/// So much time has passed since the partition has message ids: the payload of an entry of kind Command. See
/// <see cref="MessageIds.MessageIdSpan"/>.
/// </summary>
/// <param name="ClockMs">The time on the log's clock, in milliseconds.</param>
/// <param name="KeepMs">For how long ids are to be kept, in milliseconds.</param>
[Command(6)]
internal readonly partial record struct MessageIdClockCommand(
    [WireField(Min = 0)] long ClockMs, [WireField(Min = 0)] long KeepMs) : IPartitionCommand;
