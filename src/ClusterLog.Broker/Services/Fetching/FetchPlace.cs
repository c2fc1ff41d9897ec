using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;
using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Payloads;
using ClusterLog.Storage.Segments;

namespace ClusterLog.Broker.Services.Fetching;

/// <summary>
/// One partition's place in a <see cref="Fetch"/>: the work that asks its shard, and room for what that says. From when it is asked,
/// or sent to the disk, until it has called <paramref name="answered"/>, which it does once for each, its fetch must not touch it.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "Clear gives back all that it holds, and it is used again after that.")]
internal sealed class FetchPlace(ClientServices services, Action answered) : IShardWork
{
    /// <summary>About what an empty one takes, with its part of the lists of its fetch.</summary>
    private const int EmptyBytes = 640;

    /// <summary>About what room for one entry takes: in the list, among the batches, and in the hold.</summary>
    private const int EntryBytes = 48;

    private const int ConfirmMilliseconds = 5_000;

    private readonly List<LogEntry> _entries = [];
    private readonly List<ReadOnlySequence<byte>> _batches = [];
    private readonly PayloadHold _held = new();
    private FetchPartition _wanted;
    private PartitionInfo? _partition;
    private PartitionQuestion _question;
    private PartitionRead _read;
    private LinkRead _link;
    private Exception? _failure;
    private bool _keepsMarkers;
    private bool _needsNative;
    private bool _isForLink;
    private bool _mayReadExpired;
    private int _batchBytesMax;

    /// <summary>Whether its records are only on disk or in the object store, and not read yet.</summary>
    public bool IsCold => _read.Cold is not null || _read.Remote is not null;

    public bool HasEntries => _read.Entries?.Count > 0;

    /// <summary>Whether it has read from the object store. Such a read ends with its block, although more records exist.</summary>
    public bool WasRemote { get; private set; }

    /// <summary>The most bytes that the batches which it has taken, and which must be converted, will have.</summary>
    public long ConvertedBytesMax { get; private set; }

    /// <summary>Whether it has left batches out because, once converted, they might exceed its limit.</summary>
    public bool IsTruncated { get; private set; }

    /// <summary>About how much memory it keeps when it is clear.</summary>
    public long RoomBytes => EmptyBytes + ((long)EntryBytes * Math.Max(_entries.Capacity, _batches.Capacity));

    /// <summary>Posts the question to the partition's shard.</summary>
    /// <param name="partition">Null where there is no such partition.</param>
    public void Ask(FetchPartition wanted, PartitionInfo? partition, int bytesMax, int minBytes, FetchWait wait, ConsumerRack rack, ServiceRequest request)
    {
        (_wanted, _partition, _keepsMarkers) = (wanted, partition, request.ReadsMarkers);
        (_needsNative, _isForLink) = (request.NeedsNativeBatches, request.ReadsForLink);
        _mayReadExpired = _isForLink && request.Access.CanReadExpired;
        _batchBytesMax = request.BatchBytesMax(bytesMax);
        if (partition is null)
        {
            var (code, message) = services.Metadata.UnknownPartition(wanted.Topic, wanted.Partition, wanted.TopicId);
            _read = PartitionRead.Failed(code, message);
            answered();
            return;
        }

        _question = new PartitionQuestion(partition, wanted.Offset, Math.Clamp(wanted.MaxBytes, 1, bytesMax), minBytes, wait)
        {
            IsUncommitted = request.ReadsUncommitted || request.ReadsForBackup,
            IsForBackup = request.ReadsForBackup,
            IsForWork = _isForLink,
            Rack = rack,
        };
        if (!services.Shards.Post(partition.Group, this))
        {
            throw new BrokerException(ErrorCode.ShuttingDown, $"Broker {services.Options.BrokerId} is stopping.");
        }
    }

    /// <summary>Answers with an error instead of asking.</summary>
    public void Refuse(FetchPartition wanted, BrokerException refusal)
    {
        (_wanted, _read) = (wanted, PartitionRead.Failed(refusal.Code, refusal.Message));
        answered();
    }

    /// <inheritdoc/>
    public void Run(Shard shard)
    {
        if (_isForLink && shard.Find(_partition!.Group) is { IsReadyToServe: true } replica
            && LeaderContact.IsInDoubt(replica, services.Peers))
        {
            ReadConfirmed(shard, replica);
            return;
        }

        Read(shard, isConfirmed: false);
    }

    /// <inheritdoc/>
    public void Abandon()
    {
        _read = _question.Abandoned();
        answered();
    }

    /// <summary>Reads from segments what has left memory. The task never fails: <see cref="Fill"/> throws instead.</summary>
    /// <param name="memory">Gets the memory that the entries lie in.</param>
    public async Task ReadColdAsync(int bytesLeft, ReadBuffers memory)
    {
        var (cold, remote, bytes) = (_read.Cold!, _read.Remote, Math.Min(bytesLeft, _wanted.MaxBytes));
        _read = _read with { Cold = null, Remote = null };
        try
        {
            var entries = remote is not null
                ? await RemoteLog.Require(services.ColdFetches.Remote).ReadAsync(_partition!, remote, _wanted.Offset, _read.UpTo, bytes, memory)
                : await services.ColdFetches.ReadAsync(_partition!, () => cold.ReadFromOffset(_wanted.Offset, _read.UpTo, bytes, memory));
            (_read, WasRemote) = (_read with { Entries = entries }, remote is not null && entries.Count > 0);
        }
        catch (BrokerException error)
        {
            // A corrupt segment or an outage of the store does not fail the request's other partitions.
            _read = _read with { Code = error.Code, Message = error.Message };
        }
        catch (Exception exception)
        {
            // The consumer hears of it.
            _failure = exception;
        }

        answered();
    }

    /// <summary>
    /// Takes whole batches up to the bytes left; the first of all is taken whatever its size. One that does not fit ends the answer: each
    /// further partition might be read from disk only to find the same. Throws what the read has thrown.
    /// </summary>
    /// <returns>Its part of the response, which lives until <see cref="Clear"/>.</returns>
    public FetchedPartition Fill(ref int bytesLeft, bool isFirst)
    {
        if (_failure is not null)
        {
            ExceptionDispatchInfo.Throw(_failure);
        }

        var count = bytesLeft > 0 ? _read.Entries.Count : 0;
        var (takenBytes, mark) = (0L, HistoryMark.None);
        for (var i = 0; i < count; i++)
        {
            var entry = _read.Entries[i];
            if (entry.Kind != EntryKind.Data)
            {
                continue;
            }

            var batch = _keepsMarkers && TransactionMarker.Is(entry.Payload.Span)
                ? entry.Payload
                : _read.Aborted.Hide(entry);
            if (batch.Length > _batchBytesMax)
            {
                // The client gets the records before it first. Its other partitions go on.
                _read = _batches.Count == 0 ? _read with { Code = ErrorCode.FrameTooLarge } : _read;
                break;
            }

            // The read has kept the partition's limit only for the stored bytes.
            var converted = _needsNative && KafkaBatch.Is(batch.Span) ? KafkaBatch.NativeBytesMax(batch.Span) : 0;
            var bytes = converted > 0 ? converted : entry.Payload.Length;
            takenBytes += bytes;
            if (ConvertedBytesMax + converted > 0 && _batches.Count > 0 && takenBytes > _wanted.MaxBytes)
            {
                IsTruncated = true;
                break;
            }

            bytesLeft -= bytes;
            if (bytesLeft < 0 && !(isFirst && _batches.Count == 0))
            {
                break;
            }

            _batches.Add(new ReadOnlySequence<byte>(batch));
            ConvertedBytesMax += converted;
            mark = _isForLink ? MarkOf(entry) : mark;
        }

        return Describe(mark);
    }

    /// <summary>Gives back the payloads, and keeps nothing but room.</summary>
    public void Clear()
    {
        _held.Clear();
        _entries.Clear();
        _batches.Clear();
        (WasRemote, IsTruncated, ConvertedBytesMax) = (false, false, 0);
        (_wanted, _partition, _question, _read, _failure) = (default, null, default, default, null);
        _link = default;
    }

    // A link checks an Unchecked mark against that of a fetch without one, so both must have the same form.
    private long MarkOf(LogEntry entry) =>
        HistoryMark.Of(_wanted.Mark > HistoryMark.None ? _link.Terms : null, entry.NextOffset) ?? HistoryMark.Of(entry);

    private long MarkWithoutBatches() =>
        HistoryMark.Of(_link.Terms, Math.Max(_wanted.Offset, _read.FirstOffset)) ?? HistoryMark.None;

    private FetchedPartition Describe(long mark) =>
        new(_wanted.Topic, _wanted.Partition, _read.Code, _read.HighWatermark, _read.FirstOffset, _batches)
        {
            StableOffset = _read.StableOffset,
            Follower = _read.Follower,
            OpenFrom = _read.Code == ErrorCode.None && _read.StableOffset < _read.HighWatermark
                ? _read.StableOffset
                : null,
            Mark = _batches.Count > 0 ? mark : MarkWithoutBatches(),
            TombstoneHorizon = _link.TombstoneHorizon,
            Transactions = _isForLink && _batches.Count > 0 ? TransactionSpans.Of(_read, _link, _batches.Count) : null,

            // Only a recovery makes the mark worth a read from the object store. The link also compares records.
            History = _link.History == HistoryCheck.Unchecked && _partition!.Config.RemoteStorage
                && services.Metadata.Snapshot.Recoveries.IsEmpty
                ? HistoryCheck.Matches
                : _link.History,
        };

    private void Read(Shard shard, bool isConfirmed)
    {
        try
        {
            (_read, _link) = _isForLink
                ? _question.ReadForLink(shard, _wanted.Mark, _mayReadExpired, _entries, _held)
                : (_question.ReadOn(shard, _entries, _held), default);
        }
        catch (Exception exception)
        {
            // The consumer hears of it; a failed read changes nothing in the partition.
            _failure = exception;
        }

        // This error resets a consumer's position, so it must not come from a deposed leader whose log is behind.
        var isBeyond = _read.Code == ErrorCode.OffsetOutOfRange
            && (_wanted.Offset > _read.HighWatermark || _link.History == HistoryCheck.Differs);
        if (!isConfirmed && isBeyond && shard.Find(_partition!.Group) is { } replica)
        {
            ReadConfirmed(shard, replica);
            return;
        }

        answered();
    }

    private void ReadConfirmed(Shard shard, Replica replica) => replica.RequestRead(
        new ConfirmedRead(this, shard) { DeadlineMilliseconds = replica.NowMilliseconds + ConfirmMilliseconds });

    private sealed class ConfirmedRead(FetchPlace place, Shard shard) : PendingRead
    {
        protected override void OnCompleted() => place.Read(shard, isConfirmed: true);

        protected override void OnFailed(ErrorCode code, string message) => place.Refuse(place._wanted, new(ErrorCode.NotLeader, message));
    }
}
