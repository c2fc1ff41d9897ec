using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Replaces the definition of a link.</summary>
/// <param name="ChangeId">Random and positive; a retry repeats it.</param>
/// <param name="Secrets">An empty field keeps the stored secret, unless the change could expose that.</param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<AlterLinkResponse>(207)]
internal sealed partial record AlterLinkRequest(
    long ChangeId, LinkDefinition Definition, LinkSecrets Secrets, int TimeoutMs)
{
    /// <summary>The described revision plus 1, or 0 for any. InvalidLinkState if another change came first.</summary>
    [WireOptional]
    public int NextRevision { get; init; }

    /// <summary>Whether the caller knows <c>fencesSource</c>. If not, a link that fences keeps doing so.</summary>
    [WireOptional]
    public bool KnowsFencing { get; init; }
}

/// <summary>The change is committed.</summary>
[WireRecord]
internal sealed partial record AlterLinkResponse;
