using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Acknowledges, releases or otherwise settles leased records of one partition.</summary>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
/// <param name="Items">Applied in order.</param>
[WireRequest<SettleResponse>(32, Quota = ApiQuota.Essential)]
internal sealed partial record SettleRequest(
    string Subscription, string Topic, int Partition, int TimeoutMs, IReadOnlyList<SettledItem> Items)
{
    /// <summary>The id that the topic must have; all zeros matches any topic.</summary>
    [WireOptional]
    public Guid TopicId { get; init; }

    /// <summary>Only in a <see href="docs/reference/protocol/transactions.md">transaction</see>.</summary>
    [WireOptional(IfNull = NullField.WriteNil)]
    public TransactionRef? Transaction { get; init; }

    /// <summary>
    /// If the subscription has no dead-letter topic, a Reject drops its records instead of adding one. Release 0.4.0
    /// answers it with InvalidArgument.
    /// </summary>
    [WireOptional]
    public bool DiscardsRejected { get; init; }
}

/// <summary>The result of each item, after the commit.</summary>
/// <param name="Errors">One per item; 0: success.</param>
[WireRecord]
internal sealed partial record SettleResponse(IReadOnlyList<ErrorCode> Errors)
{
    /// <summary>
    /// The indexes, ascending, of Ack items whose records are still in the queue: with LeaseLost, or without an error
    /// if they wait for an earlier record of their key.
    /// </summary>
    [WireOptional]
    public IReadOnlyList<int> Outdated { get; init; } = [];
}
