using System.Collections.Immutable;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Filters;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>A subscription in <see cref="StoredMetadata"/>.</summary>
[WireRecord]
internal sealed partial record StoredSubscriptionInfo(
    string Name,
    string Topic,
    LogIndex Id,
    long CreationId,
    long ProducerIds,
    ImmutableArray<long> Starts,
    [WireCodec(typeof(SubscriptionCodec), Read = nameof(SubscriptionCodec.ReadSettings))] SubscriptionSettings Settings,
    [WireOptional, WireCodec(typeof(StoredScope))] StoredScope Scope,
    [WireOptional] int TokenEpoch)
{
    public bool IsPattern => TopicName.IsPattern(Topic);

    public static StoredSubscriptionInfo Of(SubscriptionInfo info) => new(
        info.Name, info.Topic, info.Id, info.CreationId, info.ProducerIds, info.Starts, info.Settings,
        new(info.HasTokensByGroup, info.Patterns is null ? null : info.TopicStarts), info.TokenEpoch);

    public SubscriptionInfo ToInfo() => new(Name, Topic, Id, CreationId, ProducerIds, Starts, Settings)
    {
        TopicStarts = Scope.TopicStarts ?? SubscriptionInfo.NoStarts,
        HasTokensByGroup = Scope.HasTokensByGroup,
        TokenEpoch = TokenEpoch,
    };

    private void Validate(ref WireReader reader)
    {
        var problem = RecordFilter.Refuse(Settings.RoutingKeys, Settings.Filter)
            ?? (IsPattern ? TopicPatterns.Refuse(Topic) : null);
        if (problem is not null)
        {
            reader.Fail("a filter that can be read", $"that of '{Name}', where {problem}");
        }

        if (IsPattern && Scope.TopicStarts is null)
        {
            reader.Fail("the starts of a pattern's topics", $"none for '{Name}'");
        }
    }
}

/// <summary>One field: the starts for a pattern, whose tokens are always by group, and otherwise the flag.</summary>
internal readonly record struct StoredScope(
    bool HasTokensByGroup, ImmutableSortedDictionary<string, ImmutableArray<long>>? TopicStarts)
{
    public static StoredScope Read(ref WireReader reader, string topic) => TopicName.IsPattern(topic)
        ? new(HasTokensByGroup: true, TopicStartsCodec.Read(ref reader))
        : new(reader.ReadBoolean(), null);

    public void Write(ref WireWriter writer)
    {
        if (TopicStarts is null)
        {
            writer.Write(HasTokensByGroup);
        }
        else
        {
            TopicStartsCodec.Write(ref writer, TopicStarts);
        }
    }
}
