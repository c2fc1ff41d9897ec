using System.Collections.Immutable;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>A change of an existing link, which it names by its id. Each is safe to repeat.</summary>
internal abstract record LinkCommand : MetadataCommand
{
    public const string Feature = "a link";

    public abstract long LinkId { get; init; }

    public Applied ApplyTo(MetadataSnapshot before) => LinkRules.Find(before, LinkId) switch
    {
        { } link => ApplyTo(before, link),
        _ when this is ControlLinkCommand { Action: LinkAction.Delete } => Applied.Done(before),
        _ => Applied.Refuse(before, ErrorCode.UnknownLink, "The link was deleted."),
    };

    protected abstract Applied ApplyTo(MetadataSnapshot before, LinkInfo link);
}

/// <summary>Adds a link with its secrets. Only a restore gives it mirrors, and only promoted ones.</summary>
[Command(176, Level = FeatureLevel.Links, Feature = LinkCommand.Feature)]
internal sealed partial record CreateLinkCommand(LinkInfo Link) : MetadataCommand
{
    public override (int Level, string What) NeededByValues() => RecordDemotionCommand.NeededBy(Link.Definition);
}

/// <param name="Secrets">The new secrets. See <see cref="LinkCredentials.Merge"/> for the empty ones.</param>
[Command(177, Level = FeatureLevel.Links, Feature = Feature)]
internal sealed partial record AlterLinkCommand(
    long LinkId, long ChangeId, LinkDefinition Definition, LinkSecrets Secrets) : LinkCommand
{
    /// <summary>The revision that the change must create; 0 for any.</summary>
    [WireOptional]
    public int NextRevision { get; init; }

    public override (int Level, string What) NeededByValues() => RecordDemotionCommand.NeededBy(Definition);

    protected override Applied ApplyTo(MetadataSnapshot before, LinkInfo link) => LinkRules.Alter(before, link, this);
}

/// <summary>An operator's action.</summary>
/// <param name="Topics">Empty for the whole link.</param>
/// <param name="GapAcceptedAtMs">The time of a resume that accepts gaps; otherwise 0.</param>
[Command(178, Level = FeatureLevel.Links, Feature = Feature)]
internal sealed partial record ControlLinkCommand(
    long LinkId, [WireField(Defined = true)] LinkAction Action, ImmutableArray<string> Topics, long GapAcceptedAtMs)
    : LinkCommand
{
    protected override Applied ApplyTo(MetadataSnapshot before, LinkInfo link) =>
        LinkControlRules.Apply(before, link, this);
}

[Command(179, Level = FeatureLevel.Links, Feature = Feature)]
internal sealed partial record RecordLinkSourceCommand(long LinkId, string ClusterId) : LinkCommand
{
    protected override Applied ApplyTo(MetadataSnapshot before, LinkInfo link) =>
        LinkRules.RecordSource(before, link, ClusterId);
}

/// <summary>Raises <see cref="LinkInfo.OffsetsReadAtMs"/>.</summary>
[Command(194, Level = FeatureLevel.Links, Feature = Feature)]
internal sealed partial record RecordOffsetsTimeCommand(long LinkId, long ReadAtMs) : LinkCommand
{
    protected override Applied ApplyTo(MetadataSnapshot before, LinkInfo link) =>
        Applied.Done(LinkRules.With(before, link with { OffsetsReadAtMs = Math.Max(link.OffsetsReadAtMs, ReadAtMs) }));
}

/// <summary>Creates a topic and its <see cref="MirrorInfo"/>, or neither.</summary>
[Command(180, Level = FeatureLevel.Links, Feature = Feature)]
internal sealed partial record CreateMirrorCommand(
    long LinkId,
    MirrorInfo Mirror,
    [WireCodec(typeof(EmbeddedCommand), Read = nameof(EmbeddedCommand.ReadRequiredTopic))] CreateTopicCommand Topic)
    : LinkCommand
{
    public override (int Level, string What) NeededByValues() => Topic.NeededByValues();

    protected override Applied ApplyTo(MetadataSnapshot before, LinkInfo link) =>
        MirrorRules.Create(before, link, this);
}

/// <summary>Makes a local topic a mirror. The proposer has claimed its partitions, which were unused.</summary>
/// <param name="TopicId">The id of the local topic.</param>
/// <param name="PartitionCount">How many partitions were claimed.</param>
[Command(197, Level = FeatureLevel.Links, Feature = Feature)]
internal sealed partial record AdoptTopicCommand(
    long LinkId,
    MirrorInfo Mirror,
    Guid TopicId,
    int PartitionCount,
    [WireCodec(typeof(TopicConfigCodec))] TopicConfig Config) : LinkCommand
{
    public override (int Level, string What) NeededByValues() => SettingsGate.Needed(Config);

    protected override Applied ApplyTo(MetadataSnapshot before, LinkInfo link) => MirrorRules.Adopt(before, link, this);
}

/// <summary>Adds partitions to a mirror, like <see cref="AddPartitionsCommand"/>.</summary>
[Command(181, Level = FeatureLevel.Links, Feature = Feature)]
internal sealed partial record GrowMirrorCommand(
    long LinkId, string Topic, int PartitionCount, ImmutableArray<ImmutableArray<int>> Placement) : LinkCommand
{
    /// <summary>The source's growths. They must not arrive later, because a failover may come in between.</summary>
    [WireOptional(IfNull = NullField.WriteNil)]
    public TopicSplits? Splits { get; init; }

    /// <summary>Whether the present partitions may have records. Set only with <see cref="Splits"/>.</summary>
    [WireOptional]
    public bool HasCopied { get; init; }

    public AddPartitionsCommand ToAddPartitions() => new(Topic, PartitionCount, Placement);

    public override (int Level, string What) NeededByValues() =>
        Splits is null ? FeatureGate.None : (FeatureLevel.KeyedGrowth, GrowthRules.Feature);

    protected override Applied ApplyTo(MetadataSnapshot before, LinkInfo link) =>
        MirrorRules.RefuseUnlessOpen(before, link, Topic) ?? GrowthRules.Follow(before, link, this);
}

/// <summary>Gives a mirror the source's settings. It keeps its local ones.</summary>
[Command(182, Level = FeatureLevel.Links, Feature = Feature)]
internal sealed partial record ConfigureMirrorCommand(
    long LinkId, string Topic, [WireCodec(typeof(TopicConfigCodec))] TopicConfig Config) : LinkCommand
{
    public override (int Level, string What) NeededByValues() => SettingsGate.Needed(Config);

    protected override Applied ApplyTo(MetadataSnapshot before, LinkInfo link) =>
        MirrorRules.RefuseUnlessOpen(before, link, Topic) ?? MirrorRules.Configure(before, Topic, Config);
}

[Command(183, Level = FeatureLevel.Links, Feature = Feature)]
internal sealed partial record StopMirrorCommand(long LinkId, string Topic, MirrorStopReason Reason, string Message)
    : LinkCommand
{
    /// <summary>The proposer's time. Set from <see cref="FeatureLevel.Failover"/> on.</summary>
    [WireOptional]
    public long NowMs { get; init; }

    protected override Applied ApplyTo(MetadataSnapshot before, LinkInfo link) => MirrorRules.Stop(before, link, this);
}

/// <summary>Sets <see cref="MirrorInfo.FirstGap"/>, unless the mirror has one.</summary>
[Command(230, Level = FeatureLevel.Failover, Feature = "reporting the records that a link has missed")]
internal sealed partial record RecordFirstGapCommand(long LinkId, string Topic, string Loss) : LinkCommand
{
    protected override Applied ApplyTo(MetadataSnapshot before, LinkInfo link)
    {
        if (!link.Mirrors.TryGetValue(Topic, out var mirror) || mirror.FirstGap.Length > 0)
        {
            return Applied.Done(before);
        }

        return Applied.Done(LinkRules.With(before, link.With([mirror with { FirstGap = Loss }])));
    }
}

/// <summary>Frees the name of a stopped mirror, and keeps its records as an old copy.</summary>
/// <param name="UnixSeconds">The time in the copy's name.</param>
[Command(218, Level = FeatureLevel.StreamLifecycle, Feature = "following a topic that the source has deleted")]
internal sealed partial record RetireMirrorCommand(
    long LinkId, string Topic, Guid TopicId, [WireField(Min = 0, Max = uint.MaxValue)] long UnixSeconds) : LinkCommand
{
    protected override Applied ApplyTo(MetadataSnapshot before, LinkInfo link) =>
        RetirementRules.RetireMirror(before, link, this);
}

[Command(184, Level = FeatureLevel.Links, Feature = Feature)]
internal sealed partial record BeginFencingCommand(long LinkId, ImmutableArray<string> Topics) : LinkCommand
{
    protected override Applied ApplyTo(MetadataSnapshot before, LinkInfo link) =>
        MirrorRules.BeginFencing(before, link, Topics);
}

/// <summary>Makes a mirror whose partitions are all fenced an ordinary topic.</summary>
[Command(185, Level = FeatureLevel.Links, Feature = Feature)]
internal sealed partial record FinishPromotionCommand(
    long LinkId, string Topic, ImmutableArray<MirrorPartition> Fenced) : LinkCommand
{
    /// <inheritdoc cref="FinishRestoreCommand.NowMs"/>
    [WireOptional]
    public long NowMs { get; init; }

    /// <inheritdoc cref="MirrorInfo.Transactions"/>
    [WireOptional]
    public ImmutableArray<TransactionInDoubt> Transactions { get; init; } = [];

    protected override Applied ApplyTo(MetadataSnapshot before, LinkInfo link) =>
        MirrorRules.FinishPromotion(before, link, this);
}
