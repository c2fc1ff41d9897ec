using System.Collections.Immutable;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;

namespace ClusterLog.Links.Queues;

/// <summary>
/// What this broker has copied of one partition's queues, in one term as its leader and for one set of subscriptions.
/// Queues are matched by their subscription's name. Owned by one caller at a time.
/// </summary>
internal sealed class PartitionProgress(PartitionInfo partition, Guid sourceTopicId, Term term)
{
    private readonly Dictionary<string, long> _hashes = [];
    private long _version;
    private long _firstReadAtMs = long.MaxValue;

    public PartitionInfo Partition => partition;

    /// <summary>What was read and is not installed yet. Nothing newer is read meanwhile.</summary>
    public PendingProgress? Pending { get; private set; }

    /// <summary>The mirror has the source's progress of this time; 0 if that is unknown.</summary>
    public long InstalledAtMs { get; private set; }

    /// <summary>Whether to ask for the record ids and hidden records too.</summary>
    public bool CopiesIds { get; set; }

    /// <summary>Whether the source is known to have anything to copy.</summary>
    public bool HasState => !partition.Subscriptions.IsEmpty || _hashes.Count > 0;

    /// <summary>When to read the source next, by the monotonic clock.</summary>
    public long ReadAtMs { get; set; }

    /// <summary>Whether it still describes the partition. Another leader may have installed other state.</summary>
    /// <param name="connectedAtMs">What was read before this time may be from a source that was rolled back.</param>
    public bool Fits(ImmutableArray<SubscriptionInfo> subscriptions, Term now, long connectedAtMs) =>
        now == term && subscriptions == partition.Subscriptions && _firstReadAtMs >= connectedAtMs;

    public void OnInstalled()
    {
        InstalledAtMs = Pending?.ReadAtMs ?? InstalledAtMs;
        Pending = null;
    }

    public KnownProgress ToRequest()
    {
        var parts = partition.Subscriptions.Select(one =>
            new KnownPart(one.Name, DefinitionHash.OfFilter(one.Settings), _hashes.GetValueOrDefault(one.Name)));
        parts = parts.Prepend(Named(partition.Subscriptions.IsEmpty ? ProgressCommand.DelaysPart : ""));
        parts = CopiesIds ? parts.Append(Named(ProgressCommand.IdsPart)) : parts;
        return new(partition.Topic, partition.Partition, sourceTopicId, _version, [.. parts]);

        KnownPart Named(string name) => new(name, 0, _hashes.GetValueOrDefault(name));
    }

    /// <summary>Validates an answer, and makes it <see cref="Pending"/> if anything has changed.</summary>
    /// <param name="readAtMs">A time at which the answer had certainly been read.</param>
    /// <param name="bytesMax">For the whole state of the partition's queues.</param>
    /// <exception cref="SourceException">The answer is an error, too large or malformed.</exception>
    public void Accept(ChangedProgress answer, long readAtMs, long bytesMax)
    {
        if (answer.Error != ErrorCode.None)
        {
            throw new SourceException(answer.Message);
        }

        if (Math.Max(answer.SizeBytes, answer.Parts.Sum(static part => (long)part.State.Length)) > bytesMax)
        {
            throw new SourceException($"Its queue state exceeds {bytesMax} bytes. Raise Limits.PeerFrameBytesMax.");
        }

        Pending = answer.Parts.Count == 0 ? null : Combine(answer.Parts, readAtMs);
        _version = answer.Version;
        _firstReadAtMs = Math.Min(_firstReadAtMs, readAtMs);
        InstalledAtMs = Pending is null ? readAtMs : InstalledAtMs;
        foreach (var part in answer.Parts)
        {
            _hashes[part.Subscription] = part.Hash;
        }
    }

    private PendingProgress Combine(IReadOnlyList<ChangedPart> parts, long readAtMs)
    {
        var (shared, queues) = ((ProgressCommand?)null, new Dictionary<LogIndex, PartitionQueue>());
        StoredIds? ids = null;
        foreach (var part in parts)
        {
            var command = Decode(part.State);
            if (part.Subscription is "" or ProgressCommand.DelaysPart)
            {
                shared = command;
            }
            else if (CopiesIds && part.Subscription == ProgressCommand.IdsPart)
            {
                ids = command.State.Ids;
            }
            else if (SubscriptionIndex.Of(partition.Subscriptions).Find(part.Subscription) is { } subscription
                && command.State.Queues.Count == 1)
            {
                queues[subscription.Id] = command.State.Queues.Queues.Single();
            }
            else
            {
                throw new SourceException("The source sent queue state that was not requested.");
            }
        }

        // A replica that cannot decode an entry stops, so the entry itself is decoded first.
        var bytes = new ProgressCommand(ProgressCommand.Combine(shared, queues).State with { Ids = ids }).Encode();
        var decoded = Decode(bytes);
        return new(bytes, decoded.EndOffsetMin, readAtMs)
        {
            HasNamedConsumers = decoded.State.Queues.HasPending,
            HasChangedDelays = decoded.State.Queues.Delays is not null,
        };
    }

    private static ProgressCommand Decode(ReadOnlyMemory<byte> bytes) =>
        PartitionCommandCodec.Decode(bytes, out var error) as ProgressCommand
        ?? throw new SourceException($"The source sent invalid queue state. {error}");
}

/// <summary>An encoded <see cref="ProgressCommand"/> that waits for the link to catch up.</summary>
internal sealed record PendingProgress(ReadOnlyMemory<byte> Command, long EndOffsetMin, long ReadAtMs)
{
    public bool HasNamedConsumers { get; init; }

    public bool HasChangedDelays { get; init; }
}
