using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists or removes a subscription's dead letters in one topic.</summary>
/// <param name="From">The first offset to list.</param>
/// <param name="SkipsLeased">Leave out letters that a consumer holds. These are never removed.</param>
/// <param name="Remove">Up to 10,000 ascending ranges. If there are any, nothing is listed.</param>
[WireRequest<DeadLettersResponse>(112)]
internal sealed partial record DeadLettersRequest(
    string Subscription, string Topic, long From, bool SkipsLeased, IReadOnlyList<LetterRange> Remove)
{
    /// <summary>For a group's letters. Those of a subscription are all in partition 0.</summary>
    [WireOptional]
    public int Partition { get; init; }
}

/// <summary>The waiting dead letters, or how many were removed.</summary>
/// <param name="Ranges">The first 10,000, ascending.</param>
/// <param name="Count">All letters from <c>from</c> on, or those removed.</param>
/// <param name="End">The partition's end offset; 0 after a removal.</param>
[WireRecord]
internal sealed partial record DeadLettersResponse(IReadOnlyList<LetterRange> Ranges, long Count, long End);
