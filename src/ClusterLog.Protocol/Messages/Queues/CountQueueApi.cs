using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Counts a subscription's records in one partition, and optionally purges them.</summary>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<CountQueueResponse>(68)]
internal sealed partial record CountQueueRequest(
    string Subscription, string Topic, int Partition, bool Purges, int TimeoutMs);

/// <summary>The counts before any purge.</summary>
/// <param name="Consumers">Of the whole subscription.</param>
[WireRecord]
internal sealed partial record CountQueueResponse(
    long Ready, long Delayed, long Retrying, long InFlight, int Consumers, long Purged)
{
    /// <summary>Waiting records whose due times are yet to be read. <c>delayed</c> may be wrong by as many.</summary>
    [WireOptional]
    public long Uninspected { get; init; }

    /// <summary>Dead letters that block their keys, and records that wait for a dead-letter topic.</summary>
    [WireOptional]
    public long Parked { get; init; }
}
