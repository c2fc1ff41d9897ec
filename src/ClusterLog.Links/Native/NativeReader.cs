using System.Buffers;
using ClusterLog.Client.Connections;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using FetchedPartition = ClusterLog.Links.Sources.FetchedPartition;

namespace ClusterLog.Links.Native;

/// <summary>Fetches from one broker of a native source. The batches are slices of the response.</summary>
internal sealed class NativeReader(SourceBrokers brokers, int broker) : ISourceReader
{
    // Marks that the source could not check in memory, and that are known to hold on this connection.
    private readonly Dictionary<TopicPartition, long> _checkedMarks = [];
    private object? _checkedOn;
    private SourceChannel? _channel;

    public async Task<SourceFetch> FetchAsync(
        IReadOnlyList<SourcePosition> positions, int bytesMax, TimeSpan wait, CancellationToken cancellationToken)
    {
        var address = brokers.AddressOf(broker);
        if (_channel is null || _channel.Address != address)
        {
            await DisposeAsync();
            _channel = brokers.Open(address);
        }

        var (channel, before) = (_channel, _channel.ReceivedBytes);
        var results = await CallAsync(channel, positions, bytesMax, wait, cancellationToken);
        if (_checkedOn != channel.Connection)
        {
            _checkedOn = channel.Connection;
            _checkedMarks.Clear();
        }

        var partitions = new FetchedPartition[positions.Count];
        for (var i = 0; i < partitions.Length; i++)
        {
            var result = results[i];
            if (result is { History: HistoryCheck.Unchecked, Range.Error: ErrorCode.None })
            {
                result = await CheckMarkAsync(channel, positions[i], result, cancellationToken);
            }

            partitions[i] = NativeResults.Translate(positions[i], result, address);
        }

        var first = results.FirstOrDefault(static result => result.Batches.Count > 0).Batches;
        var wireBytes = int.CreateSaturating(channel.ReceivedBytes - before);
        return new(partitions, wireBytes, first is null ? null : new FrameLease(first[0]))
        {
            ChecksTopicIds = true,
            Connection = _checkedOn,
        };
    }

    public ValueTask DisposeAsync() => _channel?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static async Task<IReadOnlyList<SourceFetchResult>> CallAsync(
        SourceChannel channel,
        IReadOnlyList<SourcePosition> positions,
        int bytesMax,
        TimeSpan wait,
        CancellationToken cancellationToken)
    {
        List<SourceFetchTopic> topics = [];
        List<SourceFetchPosition> ofTopic = [];
        foreach (var (partition, id, offset, mark) in positions)
        {
            if (topics is not [.., var last] || last.Name != partition.Topic || last.Id != id)
            {
                topics.Add(new(partition.Topic, id, ofTopic = []));
            }

            ofTopic.Add(new(partition.Partition, offset, Math.Max(0, mark)));
        }

        var response = await channel.CallAsync<FetchSourceRequest, FetchSourceResponse>(
            new((int)wait.TotalMilliseconds, bytesMax, topics), wait, cancellationToken);
        return response.Partitions.Count == positions.Count
            ? response.Partitions
            : throw new SourceException(
                $"Broker {channel.Address} answered for {response.Partitions.Count} of {positions.Count} partitions.");
    }

    /// <summary>Reads the batch before the position from the source's object store, once per connection.</summary>
    private async Task<SourceFetchResult> CheckMarkAsync(
        SourceChannel channel, SourcePosition position, SourceFetchResult result, CancellationToken cancellationToken)
    {
        if (_checkedMarks.GetValueOrDefault(position.Partition) != position.Mark)
        {
            var previous = position with { Offset = position.Offset - 1, Mark = -1 };
            var probe = (await CallAsync(channel, [previous], bytesMax: 1, TimeSpan.Zero, cancellationToken))[0];
            if (probe.Batches.Count != 1 || channel.Connection != _checkedOn)
            {
                return result with { Range = result.Range with { Error = ErrorCode.LeaderNotAvailable } };
            }

            if (probe.Mark != position.Mark)
            {
                return result with { History = HistoryCheck.Differs };
            }
        }

        _checkedMarks[position.Partition] = result.Batches.Count > 0 ? result.Mark : position.Mark;
        return result;
    }

    /// <summary>Returns a response's memory to its pool, once.</summary>
    private sealed class FrameLease(ReadOnlySequence<byte> part) : IDisposable
    {
        private bool _isReturned;

        public void Dispose()
        {
            if (!Interlocked.Exchange(ref _isReturned, true))
            {
                FrameMemory.Return(part.First);
            }
        }
    }
}
