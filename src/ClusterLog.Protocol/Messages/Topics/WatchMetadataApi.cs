using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Long-polls for metadata changes since this broker's previous response.</summary>
/// <param name="Source">From the previous response, or 0.</param>
/// <param name="Since">That response's <c>version</c>.</param>
/// <param name="Topics">Topics already watched; nil: all, including future ones.</param>
/// <param name="NewTopics">Topics to add; returned immediately and in full.</param>
/// <param name="MaxWaitMs">0: do not wait.</param>
[WireRequest<WatchMetadataResponse>(19, Quota = ApiQuota.Essential)]
internal sealed partial record WatchMetadataRequest(
    long Source, long Since, IReadOnlyList<string>? Topics, IReadOnlyList<string> NewTopics, int MaxWaitMs);

/// <summary>The changes, or none after a timeout.</summary>
/// <param name="Source">Identifies one run of one broker. Any other source gets a full response.</param>
/// <param name="Version">Valid only with this source.</param>
/// <param name="IsWhole">A full response: discard anything it omits.</param>
/// <param name="Metadata">The changes only.</param>
[WireRecord]
internal sealed partial record WatchMetadataResponse(long Source, long Version, bool IsWhole, MetadataResponse Metadata)
{
    /// <summary>0 until assigned. Needs <c>wantsIds</c>.</summary>
    [WireOptional(When = nameof(HasUptime))]
    public long ClusterUniqueId { get; init; }

    /// <summary>Time since the broker started, at least 1. Needs <c>wantsIds</c>.</summary>
    [WireOptional(WithPrevious = true)]
    public long UptimeMs { get; init; }

    private bool HasUptime => UptimeMs > 0;
}
