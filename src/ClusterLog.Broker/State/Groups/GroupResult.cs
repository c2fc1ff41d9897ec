using System.Collections.Immutable;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.State.Groups;

/// <summary>What became of an applied command, for whoever proposed it.</summary>
/// <param name="Error">None where it was done.</param>
/// <param name="Message">Why not, in words.</param>
/// <param name="Reason">The cause for Kafka clients, where the error does not determine it.</param>
internal sealed record GroupResult(ErrorCode Error, string Message, GroupError? Reason = null)
{
    public static GroupResult Done { get; } = new(ErrorCode.None, string.Empty);

    /// <summary>Of a commit that was kept, at least in part: what became of each partition, in the order of the command.</summary>
    public ImmutableArray<ErrorCode> Partitions { get; init; } = [];

    /// <summary>Of a plan: whether anybody gets or loses a partition by it. Of members that leave: whether they were there.</summary>
    public bool HasChanged { get; init; }

    public BrokerException ToException() => new(Error, Message) { Reason = Reason };
}
