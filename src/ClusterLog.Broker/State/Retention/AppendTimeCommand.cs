using ClusterLog.Broker.State.Machines;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Retention;

/// <summary>Adds a mark to <see cref="AppendTimes"/> that covers all records before its own entry.</summary>
/// <param name="TrackedFrom">See <see cref="AppendTimes.TrackedFrom"/>. Only the first command's value counts.</param>
/// <param name="At">When the last of them was appended, in Unix milliseconds.</param>
[Command(11)]
internal sealed partial record AppendTimeCommand(
    [WireField(Min = 0)] long TrackedFrom, [WireField(Min = 0)] long At) : IPartitionCommand;
