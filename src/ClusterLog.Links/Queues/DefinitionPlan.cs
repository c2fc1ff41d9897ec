using System.Collections.Immutable;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Rounds;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Links.Queues;

/// <summary>
/// The commands that make the local definitions follow the source. It tries each change on a copy of the metadata, so
/// that one which is refused becomes a finding and holds up no other. Pure.
/// </summary>
internal sealed class DefinitionPlan
{
    /// <summary>Commands end between two queues, so a queue appears together with its entries.</summary>
    private const int ChangesPerCommand = 100;
    private const int BytesPerCommand = 256 << 10;

    private readonly CopyRound _round;
    private readonly QueueDefinitions _source;
    private readonly DefinitionScope _scope;
    private readonly CopyDefinitionsCommand _empty;
    private readonly ILookup<CatalogKey, CatalogEntry> _sourceEntries;
    private MetadataSnapshot _snapshot;
    private (int Changes, int Bytes) _room;

    public DefinitionPlan(MetadataSnapshot local, LinkInfo link, CopyRound round, QueueDefinitions source)
    {
        (_snapshot, _round, _source) = (local, round, source);
        _scope = new(local, link, round.Topics, source);
        _empty = new(link.Name, link.Id, CopiedDefinitionRules.CountPromoted(link));
        _sourceEntries = source.Entries.ToLookup(static entry => entry.Key);
        DeleteMissing();
        var ofQueues = source.Entries.ToLookup(
            static entry => CatalogKinds.IsOfQueue(entry) ? entry.Key.Resource : null);
        foreach (var subscription in source.Subscriptions)
        {
            Put(subscription);
            ofQueues[subscription.Name].ToList().ForEach(Put);
        }

        ofQueues[null].ToList().ForEach(Put);
    }

    public List<CopyDefinitionsCommand> Commands { get; } = [];

    public List<LinkFinding> Findings { get; } = [];

    /// <summary>False while some start offsets wait for their mirror to reach them.</summary>
    public bool IsComplete { get; private set; } = true;

    private ImmutableSortedDictionary<long, long> Owned => _snapshot.Links[_empty.Link].Definitions;

    private void DeleteMissing()
    {
        var subscriptions = _snapshot.Subscriptions.Values.ToLookup(static one => DefinitionHash.OfName(one.Name));
        var entries = _snapshot.Catalog.Entries.ToLookup(static one => DefinitionHash.OfName(one.Key));
        var wanted = _source.Subscriptions.Select(static one => DefinitionHash.OfName(one.Name))
            .Concat(_source.Entries.Select(static one => DefinitionHash.OfName(one.Key)));

        // Even a partial answer has all entries of its topics. An expiry time that stayed would delete a stream.
        var missing = Owned.Keys.Except(wanted)
            .Where(key => !_source.IsPartial || entries[key].Any(static one => CatalogKinds.TopicOf(one) is not null))
            .ToList();
        var forgotten = Owned.Keys.Where(key => !subscriptions.Contains(key) && !entries.Contains(key)).ToList();
        foreach (var keys in forgotten.Chunk(BytesPerCommand / sizeof(long)))
        {
            Try(_empty with { Forgotten = keys }, "queue", "");
        }

        foreach (var entry in missing.SelectMany(key => entries[key]).Where(_scope.MayDelete))
        {
            Try(_empty with { DeletedEntries = [entry.Key] }, DefinitionCheck.KindOf(entry), entry.Key.Resource);
        }

        foreach (var subscription in missing.SelectMany(key => subscriptions[key]).Where(_scope.MayDelete))
        {
            Try(_empty with { DeletedSubscriptions = [subscription.Name] }, "queue", subscription.Name);
        }
    }

    private void Put(CopiedSubscription source)
    {
        if (!_scope.MayPut(source))
        {
            return;
        }

        var local = _snapshot.Subscriptions.GetValueOrDefault(source.Name);
        var wanted = WithReachedStarts(source, local?.CreationId == source.CreationId ? local : null);
        var owned = Owned.GetValueOrDefault(DefinitionHash.OfName(source.Name));
        var isEqual = local is not null && (local.Topic, local.Settings) == (source.Topic, source.Settings);
        if (!isEqual || owned != DefinitionHash.OfValue(source) || !HasStarts(local!, wanted))
        {
            Try(_empty with { Subscriptions = [wanted] }, "queue", source.Name);
        }
    }

    // After a failover, a start beyond the mirror's end would skip the first new records.
    private CopiedSubscription WithReachedStarts(CopiedSubscription source, SubscriptionInfo? local)
    {
        var starts = SubscriptionInfo.NoStarts.ToBuilder();
        foreach (var (topic, offsets) in source.Starts.Where(one => _scope.IsMirror(one.Key)))
        {
            var partitions = _snapshot.Topics[topic].Partitions;
            starts[topic] = [.. offsets.Zip(partitions, (start, partition) =>
                start <= _round.Ends.GetValueOrDefault(new(topic, partition.Partition))
                    ? start
                    : Math.Min(start, local?.StartOf(partition) ?? 0))];
            IsComplete &= starts[topic].SequenceEqual(offsets);
        }

        return source with { Starts = starts.ToImmutable() };
    }

    private static bool HasStarts(SubscriptionInfo local, CopiedSubscription wanted) => wanted.Starts.All(one =>
        one.Value.SequenceEqual(
            local.Patterns is null ? local.Starts : local.TopicStarts.GetValueOrDefault(one.Key, [])));

    private void Put(CatalogEntry source)
    {
        if (!_scope.MayPut(source, _snapshot))
        {
            return;
        }

        var (key, local) = (source.Key, _snapshot.Catalog.Find(source.Key));
        var (owned, value) = (Owned.GetValueOrDefault(DefinitionHash.OfName(key)), DefinitionHash.OfValue(source));
        var wanted = LeadsOutOfLink(source) ? source with { CheckedTargets = 0, Writer = "", WriterHost = "" } : source;
        var isNewPolicy = local is null && key.Kind is PolicyEntries.Kind or PolicyEntries.OperatorKind;
        if (isNewPolicy && HasOwnQueues(key.Resource))
        {
            Findings.Add(new(
                FindingSeverity.Warning,
                "route",
                key.Name,
                "This policy is not copied, because its virtual host has other queues here, which it could change."));
        }
        else if (local is null || DefinitionHash.OfValue(local) != value || owned != value || !HasRights(local, wanted))
        {
            Try(_empty with { Entries = [wanted] }, DefinitionCheck.KindOf(source), key.Resource);
        }
    }

    // An entry acts for its writer only if the account is older, so it is put again once the account exists here.
    private bool HasRights(CatalogEntry local, CatalogEntry wanted) => !_snapshot.HasNewerUserThan(local)
        && (local.Writer, local.WriterHost, local.CheckedTargets)
            == (wanted.Writer, wanted.WriterHost, wanted.CheckedTargets);

    /// <summary>Whether a route would give its publishers access to something else than at the source.</summary>
    private bool LeadsOutOfLink(CatalogEntry route) => RouteTargets.Of(_snapshot, route) is var targets
        && targets.Names.Any(name => targets.AreExchanges
            ? _snapshot.Catalog.Find(ExchangeDefinition.KeyOf(name)) is { } exchange && IsForeign(exchange)
            : _snapshot.Topics.ContainsKey(name) && !_snapshot.Links[_empty.Link].Mirrors.ContainsKey(name));

    private bool IsForeign(CatalogEntry local) => DefinitionHash.OfValue(local) is var value
        && Owned.GetValueOrDefault(DefinitionHash.OfName(local.Key)) != value
        && !_sourceEntries[local.Key].Any(source => DefinitionHash.OfValue(source) == value);

    private bool HasOwnQueues(string scope) => _snapshot.Catalog.List(AmqpValues.QueueKeyOf("").Kind)
        .Select(static entry => entry.Key.Resource)
        .Any(queue => PolicyEntries.ScopeOfResource(queue) == scope
            && _snapshot.Catalog.OwnerOf(queue) is null
            && !_scope.IsMirror(_snapshot.Subscriptions.GetValueOrDefault(queue)?.Topic));

    private void Try(CopyDefinitionsCommand change, string kind, string name)
    {
        var (after, result) = FeatureGate.Refuse(change, _snapshot) is { } refusal
            ? new Applied(_snapshot, refusal)
            : CopiedDefinitionRules.Apply(_snapshot with { Version = _snapshot.Version.Next }, change);
        if (!result.IsOk)
        {
            var what = change.Entries is [var entry] ? DefinitionCheck.NameOf(entry) : "The subscription";
            Findings.Add(new(FindingSeverity.Warning, kind, name, $"{what} is not copied. {result.Message}"));
        }
        else if (after.Catalog != _snapshot.Catalog
            || after.Subscriptions != _snapshot.Subscriptions
            || after.Links[change.Link].Definitions != Owned)
        {
            _snapshot = after;
            Add(change);
        }
    }

    private void Add(CopyDefinitionsCommand change)
    {
        var continuesQueue = change.Entries is [var own] && CatalogKinds.IsOfQueue(own);
        var createsQueue = change.Subscriptions is [var put]
            && _snapshot.Subscriptions[put.Name].Id == _snapshot.Version;
        if (Commands.Count == 0 || createsQueue || _room.Bytes <= 0 || (_room.Changes <= 0 && !continuesQueue))
        {
            Commands.Add(_empty);
            _room = (ChangesPerCommand, BytesPerCommand);
        }

        var last = Commands[^1];
        Commands[^1] = last with
        {
            Forgotten = [.. last.Forgotten, .. change.Forgotten],
            DeletedEntries = [.. last.DeletedEntries, .. change.DeletedEntries],
            DeletedSubscriptions = [.. last.DeletedSubscriptions, .. change.DeletedSubscriptions],
            Subscriptions = [.. last.Subscriptions, .. change.Subscriptions],
            Entries = [.. last.Entries, .. change.Entries],
        };
        _room = (_room.Changes - 1, _room.Bytes - MetadataCommandCodec.Encode(change).Length);
    }
}
