using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Wire;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Links.KafkaSources;

/// <summary>Fetches from one Kafka broker with read_committed. A mark is the leader epoch of the last batch.</summary>
/// <remarks>
/// Two checks find a truncated log. Under each new leader, OffsetForLeaderEpoch must not end the mark's epoch before
/// the position. And before the first batch of another epoch is accepted, the batch before it is fetched again, and
/// must still have the mark's epoch. The second check is the one that finds a regrown log on a ClusterLog source.
/// </remarks>
internal sealed class KafkaSourceReader(BrokerDirectory brokers, SourceLeaders leaders, int broker) : ISourceReader
{
    /// <summary>Leaves room for a first batch that exceeds the limit.</summary>
    private const int FetchBytesMax = BrokerConnection.ResponseBytesMax / 2;

    private readonly FetchSession _session = new();
    private readonly Dictionary<TopicPartition, int> _checkedEpochs = [];
    private readonly Dictionary<TopicPartition, (long Offset, bool IsDone)> _lookBacks = [];
    private BrokerChannel? _channel;
    private bool _usesIds;

    public async Task<SourceFetch> FetchAsync(
        IReadOnlyList<SourcePosition> positions, int bytesMax, TimeSpan wait, CancellationToken cancellationToken)
    {
        var slots = positions.Select(position => new Slot(position, leaders.Of(position.Partition))).ToArray();
        var output = new BatchArena();
        try
        {
            var channel = await ChannelAsync();
            foreach (var slot in slots.Where(slot => slot.Leader.Broker != broker))
            {
                slot.Retry($"Broker {broker} of the source no longer leads {slot.Partition}.");
            }

            await CheckEpochsAsync(channel, slots, cancellationToken);
            var wireBytes = await ReadAsync(
                channel, slots, output, Math.Clamp(bytesMax, 1, FetchBytesMax), wait, cancellationToken);
            await ExplainOutOfRangeAsync(channel, slots, cancellationToken);
            return new(Array.ConvertAll(slots, static slot => slot.Result!.Value), wireBytes, output)
            {
                ChecksTopicIds = _usesIds,
                Connection = channel.Connection,
            };
        }
        catch (Exception)
        {
            output.Dispose();
            _session.Reset();
            _checkedEpochs.Clear();
            _lookBacks.Clear();
            throw;
        }
    }

    public ValueTask DisposeAsync() => _channel?.DisposeAsync() ?? default;

    private async ValueTask<BrokerChannel> ChannelAsync()
    {
        var address = brokers.AddressOf(broker);
        if (_channel?.Address != address)
        {
            await DisposeAsync();
            _channel = new(brokers.Connector, address);
        }

        return _channel!;
    }

    private async Task CheckEpochsAsync(BrokerChannel channel, Slot[] slots, CancellationToken cancellationToken)
    {
        var due = Array.FindAll(slots, slot => slot is { Result: null, Position.Mark: >= 0 }
            && !(_checkedEpochs.TryGetValue(slot.Partition, out var epoch) && epoch == slot.Leader.Epoch));
        if (due.Length == 0 || await channel.VersionOfAsync<OffsetForLeaderEpochRequest>(cancellationToken) < 0)
        {
            return;
        }

        var ends = await OffsetQueries.ReadEpochEndsAsync(
            channel, due.Select(static slot => (slot.Position, slot.Leader.Epoch)), cancellationToken);
        foreach (var slot in due)
        {
            // Before Kafka 2.3, only brokers may ask. And a log in an old message format has no epochs.
            var end = ends.GetValueOrDefault(slot.Partition);
            if (end?.Error is not (KafkaError.None or KafkaError.ClusterAuthorizationFailed))
            {
                slot.Retry(OffsetQueries.Explain(channel, slot.Partition, end?.Error ?? KafkaError.UnknownServerError));
            }
            else if (end is { Error: KafkaError.None, EndOffset: >= 0 } && end.EndOffset < slot.Position.Offset)
            {
                ReportShortLog(slot, end.EndOffset);
            }
        }
    }

    private async Task<int> ReadAsync(
        BrokerChannel channel,
        Slot[] slots,
        BatchArena output,
        int bytesMax,
        TimeSpan wait,
        CancellationToken cancellationToken)
    {
        var open = Array.FindAll(slots, static slot => slot.Result is null);
        if (open.Length == 0)
        {
            // This connects, so that a check also finds an unreachable broker that leads nothing.
            await channel.VersionOfAsync<FetchRequest>(cancellationToken);
            return 0;
        }

        using var memory = new RecordMemory();
        var (response, wireBytes) = await ExchangeAsync(channel, open, memory, bytesMax, wait, cancellationToken);
        using var converter = new RecordSetConverter(brokers.Connector.Context.Services.Options.Limits, output)
        {
            OutputBytesMax = 2L * Math.Max(bytesMax, wireBytes),
        };
        foreach (var slot in open)
        {
            var (answer, range) = _session.Take(slot.Partition);
            if (response is { ThrottleMs: > 0, Topics: [] })
            {
                // A throttled response is empty whatever has changed, so the known ranges may be stale.
                slot.Retry($"A quota at {channel.Address} throttles the link for {response.ThrottleMs} ms.");
            }
            else if (answer is { Error: not KafkaError.None })
            {
                ReportError(channel, slot, answer.Error);
            }
            else if (range is not { } known || (answer?.PreferredReadReplica is > 0 and var other && other != broker))
            {
                slot.Retry($"{channel.Address} did not serve {slot.Partition}.");
            }
            else
            {
                Read(slot, answer, known, converter);
            }
        }

        return wireBytes;
    }

    private async Task<(FetchResponse Response, int Bytes)> ExchangeAsync(
        BrokerChannel channel,
        Slot[] slots,
        RecordMemory memory,
        int bytesMax,
        TimeSpan wait,
        CancellationToken cancellationToken)
    {
        _usesIds = await channel.VersionOfAsync<FetchRequest>(cancellationToken) >= FetchRequest.TopicIdsSince
            && Array.TrueForAll(slots, static slot => slot.Position.TopicId != Guid.Empty);
        var versionMax = _usesIds ? short.MaxValue : (short)(FetchRequest.TopicIdsSince - 1);
        var wanted = Array.ConvertAll(slots, slot => new FetchSession.Wanted(
            slot.Partition,
            slot.Position.TopicId,
            slot.Position.Offset - (LooksBack(slot) ? 1 : 0),
            slot.Leader.Epoch));
        for (var isFirst = true; ; isFirst = false)
        {
            var request = _session.Next(wanted, _usesIds, bytesMax, wait);
            var (response, bytes) = await channel.CallAsync<FetchResponse>(
                new(request, memory, wait, versionMax), static one => one.ThrottleMs, cancellationToken);
            if (response.Error == KafkaError.None)
            {
                _session.Accept(response);
                return (response, bytes);
            }

            _session.Reset(isKnown: response.Error != KafkaError.FetchSessionIdNotFound);
            var isSessionLost = response.Error is KafkaError.FetchSessionIdNotFound
                or KafkaError.InvalidFetchSessionEpoch
                or KafkaError.FetchSessionTopicIdError;
            if (!isFirst || !isSessionLost)
            {
                throw new SourceException($"{channel.Address} refused a fetch: {KafkaErrorText.Of(response.Error)}.");
            }
        }
    }

    private bool LooksBack(Slot slot) =>
        _lookBacks.TryGetValue(slot.Partition, out var lookBack) && lookBack == (slot.Position.Offset, false);

    private void ReportError(BrokerChannel channel, Slot slot, KafkaError error)
    {
        _checkedEpochs.Remove(slot.Partition);
        _lookBacks.Remove(slot.Partition);
        slot.IsOutOfRange = error == KafkaError.OffsetOutOfRange;
        slot.Retry(OffsetQueries.Explain(channel, slot.Partition, error));
    }

    private void Read(Slot slot, FetchResponse.Partition? answer, SourceRange range, RecordSetConverter converter)
    {
        var (partition, _, offset, mark) = slot.Position;
        if (range.End < offset)
        {
            // The log has the offset, or it would be out of range.
            slot.Retry($"The high watermark of {partition} at the source is still {range.End}, below {offset}.");
            return;
        }

        _checkedEpochs[partition] = slot.Leader.Epoch;
        leaders.ForgetShortLog(partition);
        slot.Result = new(FetchOutcome.Read, range, [], offset, mark);
        if (answer is null || !WireBatch.TryPeek(answer.Records.Encoded, out var first))
        {
            return;
        }

        var isOtherEpoch = mark >= 0 && first.LeaderEpoch >= 0 && first.LeaderEpoch != mark && offset > range.Start;
        if (LooksBack(slot))
        {
            _lookBacks[partition] = (offset, IsDone: true);
        }

        // An empty batch may stand for several, so its epoch proves nothing.
        if (isOtherEpoch && first.BaseOffset < offset && first.Count > 0)
        {
            slot.Fail(
                FetchOutcome.Truncated,
                $"The source has replaced offset {offset - 1} of {partition}: it was written in leader epoch {mark}, "
                + $"and now has epoch {first.LeaderEpoch}.");
        }
        else if (isOtherEpoch && _lookBacks.GetValueOrDefault(partition) != (offset, true))
        {
            _lookBacks[partition] = (offset, IsDone: false);
        }
        else
        {
            slot.Result = converter.Convert(slot.Position, range, answer.Records.Encoded, answer.Aborted ?? []);
        }
    }

    // Kafka's error does not say on which side of the log the offset is.
    private async Task ExplainOutOfRangeAsync(BrokerChannel channel, Slot[] slots, CancellationToken cancellationToken)
    {
        var outside = Array.FindAll(slots, static slot => slot.IsOutOfRange);
        if (outside.Length == 0)
        {
            return;
        }

        var ranges = await OffsetQueries.ReadRangesAsync(
            channel, Array.ConvertAll(outside, static slot => (slot.Partition, slot.Leader.Epoch)), cancellationToken);
        foreach (var slot in outside.Where(slot => ranges.ContainsKey(slot.Partition)))
        {
            var (range, offset) = (ranges[slot.Partition], slot.Position.Offset);
            if (offset < range.Start)
            {
                var message = $"{slot.Partition} starts at offset {range.Start} at the source, after {offset}.";
                slot.Fail(FetchOutcome.OutOfRange, message, range);
            }
            else if (offset > range.End)
            {
                ReportShortLog(slot, range.End);
            }
        }
    }

    private void ReportShortLog(Slot slot, long end) => slot.Fail(
        leaders.ConfirmShortLog(slot.Partition, slot.Leader.Epoch, slot.Position.Mark)
            ? FetchOutcome.Truncated
            : FetchOutcome.Retry,
        $"The source has lost the records of {slot.Partition} from offset {end} on, and the mirror has them up to "
        + $"offset {slot.Position.Offset - 1}.");

    /// <summary>One position of a fetch, and its result once that is known.</summary>
    private sealed class Slot(SourcePosition position, SourceLeader leader)
    {
        public SourcePosition Position => position;

        public TopicPartition Partition => position.Partition;

        public SourceLeader Leader => leader;

        public FetchedPartition? Result { get; set; }

        public bool IsOutOfRange { get; set; }

        public void Retry(string message) => Fail(FetchOutcome.Retry, message);

        public void Fail(FetchOutcome outcome, string message, SourceRange range = default) =>
            Result = new(outcome, range, [], position.Offset, Mark: -1) { Message = message };
    }
}
