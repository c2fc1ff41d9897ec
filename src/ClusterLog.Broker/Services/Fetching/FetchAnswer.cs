using System.Buffers;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Storage.Segments;

namespace ClusterLog.Broker.Services.Fetching;

/// <summary>
/// The reply of a <see cref="Fetch"/> while it grows, partition by partition, and until it is sent. One thread at a time.
/// </summary>
internal sealed class FetchAnswer
{
    private readonly List<FetchedPartition> _partitions = [];
    private ArraySegment<FetchedPartition> _merged;
    private int _bytesMax;
    private int _bytesLeft;

    public IReadOnlyList<FetchedPartition> Partitions => _partitions;

    /// <summary>How many partitions are in it.</summary>
    public int Count => _partitions.Count;

    /// <summary>Of all its batches.</summary>
    public long Bytes { get; private set; }

    /// <summary>For further batches; none, or less, once it is full.</summary>
    public int BytesLeft => _bytesLeft;

    /// <summary>Whether any of its partitions has an error or a redirect, or has reached its limit.</summary>
    public bool IsUrgent { get; private set; }

    /// <summary>The size of the conversion that it still needs; 0 for none.</summary>
    public long ConvertedBytesMax { get; private set; }

    /// <summary>Empties it, and makes room for so many bytes of batches.</summary>
    public void Reset(int bytesMax)
    {
        _partitions.Clear();
        (_bytesMax, _bytesLeft, Bytes, IsUrgent) = (bytesMax, bytesMax, 0, false);
        ConvertedBytesMax = 0;
        if (_merged.Array is { } rented)
        {
            _merged.AsSpan().Clear();
            _merged = default;
            ArrayPool<FetchedPartition>.Shared.Return(rented);
        }
    }

    /// <summary>Ends the set's last round, and returns all that it reports, until <see cref="Reset"/>.</summary>
    public IReadOnlyList<FetchedPartition> MergeInto(FetchSet set)
    {
        set.EndRound(_partitions);
        var reported = set.Reported;
        _merged = new(ArrayPool<FetchedPartition>.Shared.Rent(reported.Count), 0, reported.Count);
        for (var i = 0; i < reported.Count; i++)
        {
            _merged[i] = reported[i].Result;
            if (reported[i].IsActive)
            {
                // The set must not keep the batches alive.
                reported[i].Result = default;
            }
        }

        return _merged;
    }

    /// <summary>Adds the next partition, with as many of its batches as fit.</summary>
    public void Add(FetchPlace place)
    {
        var partition = place.Fill(ref _bytesLeft, isFirst: _bytesLeft == _bytesMax);
        _partitions.Add(partition);
        Bytes += SizeBytes(partition.Batches);
        IsUrgent |= partition.Error != ErrorCode.None || partition.Follower != 0 || place.IsTruncated;
        ConvertedBytesMax += place.ConvertedBytesMax;
    }

    /// <summary>Converts its Kafka batches to the native format.</summary>
    /// <param name="batchBytesMax">The largest batch that the client accepts.</param>
    /// <param name="memory">Gets the memory of the results.</param>
    public async Task ConvertAsync(int batchBytesMax, ReadBuffers memory, CancellationToken cancellationToken)
    {
        var converted = await BatchConverter.RunAsync(
            () => _partitions.ConvertAll(partition => BatchConverter.ToNative(partition.Batches, memory)),
            ConvertedBytesMax,
            cancellationToken);
        (Bytes, ConvertedBytesMax) = (0, 0);
        for (var i = 0; i < _partitions.Count; i++)
        {
            // Only a first batch can exceed the limits.
            _partitions[i] = converted[i] is [var first, ..] && first.Length > batchBytesMax
                ? _partitions[i] with { Error = ErrorCode.FrameTooLarge, Batches = [], OpenFrom = null }
                : _partitions[i] with { Batches = converted[i] };
            Bytes += SizeBytes(_partitions[i].Batches);
        }
    }

    /// <summary>It is full: further partitions get no batches.</summary>
    public void Close() => _bytesLeft = 0;

    /// <summary>It goes out: counts its records and its errors.</summary>
    public void Report(ClientServices services, string api)
    {
        foreach (var partition in _partitions)
        {
            if (partition.Error != ErrorCode.None)
            {
                services.Metrics.RequestFailed(api, partition.Error.ToString());
            }

            if (partition.Batches.Count > 0)
            {
                var (records, bytes) = (RecordCount(partition.Batches), SizeBytes(partition.Batches));
                services.Metrics.Fetched(partition.Batches.Count, records, bytes);
                services.Traffic.Of(partition.Topic).Fetched(records, bytes);
            }
        }
    }

    private static long SizeBytes(IReadOnlyList<ReadOnlySequence<byte>> batches)
    {
        var bytes = 0L;
        for (var i = 0; i < batches.Count; i++)
        {
            bytes += batches[i].Length;
        }

        return bytes;
    }

    private static long RecordCount(IReadOnlyList<ReadOnlySequence<byte>> batches)
    {
        var records = 0L;
        for (var i = 0; i < batches.Count; i++)
        {
            // An entry's payload is one piece.
            records += RecordBatchHeader.TryRead(batches[i].FirstSpan, out var header) ? header.RecordCount : 0;
        }

        return records;
    }
}
