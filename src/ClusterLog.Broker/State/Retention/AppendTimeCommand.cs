using ClusterLog.Broker.State.Machines;

namespace ClusterLog.Broker.State.Retention;

/// <summary>Adds a mark to <see cref="AppendTimes"/> that covers all records before its own entry.</summary>
/// <param name="TrackedFrom">See <see cref="AppendTimes.TrackedFrom"/>. Only the first command's value counts.</param>
/// <param name="At">When the last of them was appended, in Unix milliseconds.</param>
internal sealed record AppendTimeCommand(long TrackedFrom, long At) : IPartitionCommand;
