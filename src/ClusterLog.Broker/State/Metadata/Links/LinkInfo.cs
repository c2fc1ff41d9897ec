using System.Collections.Immutable;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>A link in the metadata. Immutable.</summary>
/// <param name="Id">Random and positive. Commands carry it, so they miss a later link with the same name.</param>
internal sealed record LinkInfo(long Id, LinkDefinition Definition)
{
    public string Name => Definition.Name;

    /// <summary>Rises with each change of the definition or the secrets, after which brokers connect again.</summary>
    public int Revision { get; init; }

    public bool IsPaused { get; init; }

    /// <summary>Set by a promotion or failover of the whole link. It then adds no topics.</summary>
    public bool IsEnding { get; init; }

    /// <summary>The id of the source cluster, from the first contact; empty before.</summary>
    public string SourceClusterId { get; init; } = "";

    /// <summary>
    /// By topic name. Invariant: a topic's <see cref="TopicConfig.MirrorLink"/> names this link exactly if it is here
    /// and not promoted. A promoted topic stays, even if it is deleted, so that the link does not copy it again.
    /// </summary>
    public ImmutableSortedDictionary<string, MirrorInfo> Mirrors { get; init; } =
        ImmutableSortedDictionary.Create<string, MirrorInfo>(StringComparer.Ordinal);
}
