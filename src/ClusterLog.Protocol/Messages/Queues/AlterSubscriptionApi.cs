using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Changes settings of a subscription.</summary>
/// <param name="Settings">Settings to change; <c>default</c> resets one.</param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<AlterSubscriptionResponse>(28)]
internal sealed partial record AlterSubscriptionRequest(
    string Name, IReadOnlyList<KeyValuePair<string, string>> Settings, int TimeoutMs)
{
    /// <summary>Catalog changes for the same commit. Send them only from feature level 24.</summary>
    [WireOptional]
    public IReadOnlyList<CatalogChange> Changes { get; init; } = [];
}

/// <summary>The change is committed, and the answering broker knows it.</summary>
/// <param name="Settings">All settings after the change.</param>
[WireRecord]
internal sealed partial record AlterSubscriptionResponse(IReadOnlyList<KeyValuePair<string, string>> Settings);
