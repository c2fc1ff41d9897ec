using ClusterLog.Protocol;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>The result of settling records.</summary>
/// <param name="Errors">One per item, in their order.</param>
internal sealed record SettleResult(IReadOnlyList<ErrorCode> Errors)
{
    /// <summary>The indexes of the acks that lost their lease and left records in the queue.</summary>
    public IReadOnlyList<int> Outdated { get; init; } = [];
}
