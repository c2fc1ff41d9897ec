using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Worlds;
using static ClusterLog.Simulation.Transactions.TransactionHistory;

namespace ClusterLog.Simulation.Mirrors;

/// <summary>The writers and checks of one mirror partition. Writers ignore the metadata, as stale ones do.</summary>
internal sealed class MirroredPartition(World world, SimulatedRandom random, int index)
{
    private const string Topic = MirrorWorkload.Topic;

    private readonly TransactionCalls _calls = new(world, random, index);
    private readonly ModelSource _source = new(random);
    private readonly Dictionary<LogIndex, (MirrorPosition, uint Checksum, int? Marks)> _stateByEntry = [];

    // Produced records have negative numbers.
    private readonly Dictionary<long, long> _producedByOffset = [];
    private long _lastNumber;

    /// <summary>The position when the first replica applied the fence.</summary>
    public MirrorPosition? Fenced { get; private set; }

    public bool HasProduced => _producedByOffset.Count > 0;

    private MirroredQueue Queue => field ??= new(_calls, random, index);

    private long NowMs => world.Clock.UtcNow.ToUnixTimeMilliseconds();

    /// <summary>Reads the position and sends two appends. The second may arrive without the first.</summary>
    public async Task CopyAsync()
    {
        _source.Grow(NowMs);
        if (await ReadPositionAsync(_calls, Topic) is { } position)
        {
            _source.Grow(NowMs);
            var first = _source.Fetch(position.End, NowMs);
            var second = _source.Fetch(first.NextOffset, NowMs);
            _calls.SendLate(Topic, at => AppendAsync(at, random.Chance(500) ? first : second));
            await _calls.SendAsync(Topic, at => Task.WhenAll(AppendAsync(at, first), AppendAsync(at, second)));
            await Queue.CopyAsync(_source.End, position.End);
        }
    }

    /// <summary>Returns whether a record was acknowledged.</summary>
    public async Task<bool> ProduceAsync()
    {
        var number = --_lastNumber;
        var (error, offset) = await _calls.SendAsync(Topic, at => ProduceAsync(at, NowMs, number));
        if (error == ErrorCode.None)
        {
            _producedByOffset.Add(offset!.Value, number);
        }

        return error == ErrorCode.None;
    }

    /// <summary>One attempt. An append follows the fence before that can commit.</summary>
    public async Task<bool> TryFenceAsync()
    {
        _source.Grow(NowMs);
        var (error, _) = await _calls.SendAsync(Topic, at =>
        {
            var fence = at.AskAsync<Partition, MirrorPosition>(
                static one => one.Mirror.Position,
                static (one, proposal) => one.Mirror.Fence(proposal, MirrorCheckpoint.None));
            _ = at.AskAsync<Partition, bool>(static _ => true, AppendAtEnd);
            return fence;
        });
        return error == ErrorCode.None;

        void AppendAtEnd(Partition one, Proposal proposal) =>
            one.Mirror.Append(proposal, Clone(_source.Fetch(one.Replica.Log.NextOffset, NowMs)));
    }

    /// <summary>Checks a replica's applied state.</summary>
    public void Check(Partition replica)
    {
        Queue.Check(replica);
        var (position, entry) = (replica.Mirror.Position, replica.Replica.Applied);
        var state = (position, replica.Checksum, replica.Ages.Times?.Marks.Count);
        if (!_stateByEntry.TryAdd(entry, state))
        {
            if (_stateByEntry[entry] != state)
            {
                Fail(Invariant.MirrorsMatchTheirSource, $"entry {entry} left {state} and {_stateByEntry[entry]}");
            }

            return;
        }

        var (_, end, isFenced, checkpoint) = position;
        if (checkpoint.SourceEnd > end || (checkpoint.Mark != MirrorCheckpoint.NoMark && checkpoint.Mark != end))
        {
            Fail(Invariant.MirrorsMatchTheirSource, $"the checkpoint does not fit the log: {position}");
        }

        Fenced ??= isFenced ? position : null;
        if (isFenced && position != Fenced)
        {
            Fail(Invariant.FencesHold, $"it was fenced at {Fenced}, and is now at {position}");
        }
    }

    /// <summary>Reads the whole partition, once a producer has written to it.</summary>
    public async Task JudgeAsync()
    {
        var (start, fence, _, _) = Fenced!.Value;
        var records = await ReadAsync(_calls, Topic, start, _producedByOffset.Keys.Max());
        var mixed = records.Where(one => one.Key < fence != one.Value >= 0).ToList();
        Require(mixed.Count == 0, Invariant.FencesHold, $"the fence is at {fence}; found {string.Join(' ', mixed)}");
        var lost = _producedByOffset.Except(records).ToList();
        Require(lost.Count == 0, Invariant.FencesHold, $"produced records are lost: {string.Join(' ', lost)}");
        var expected = _source.OffsetsIn(start, fence).Select(static offset => KeyValuePair.Create(offset, offset));
        var different = expected.ToHashSet();
        different.SymmetricExceptWith(records.Where(one => one.Key < fence));
        Require(different.Count == 0, Invariant.MirrorsMatchTheirSource, $"differs: {string.Join(' ', different)}");
    }

    /// <summary>One attempt; null if it fails.</summary>
    public static async Task<MirrorPosition?> ReadPositionAsync(TransactionCalls calls, string topic) =>
        await calls.SendAsync(topic, static at => at.AskAsync(static (Partition one) => one.Mirror.Position))
            is (ErrorCode.None, var position)
            ? position
            : null;

    /// <summary>The records' numbers by offset, at least up to the last one.</summary>
    public static async Task<SortedDictionary<long, long>> ReadAsync(
        TransactionCalls calls, string topic, long first, long last)
    {
        var records = new SortedDictionary<long, long>();
        for (var offset = first; offset <= last; await calls.PauseAsync(10))
        {
            var from = offset;
            if (await calls.SendAsync(topic, at => at.FetchAsync(from)) is (ErrorCode.None, var (_, end, read)))
            {
                read.Where(one => one.Key >= from).ToList().ForEach(one => records.Add(one.Key, one.Value.Number));
                offset = end;
            }
        }

        return records;
    }

    public static Task<long?> ProduceAsync(TransactionRequests at, long nowMs, long number)
    {
        using var builder = new RecordBatchBuilder();
        builder.Append(nowMs, key: null, BitConverter.GetBytes(number));
        return at.ProduceAsync(builder.Build().ToArray(), isTransactional: false);
    }

    public static Task<MirrorPosition> AppendAsync(TransactionRequests at, CopiedRange range) =>
        at.AskAsync<Partition, MirrorPosition>(
            static one => one.Mirror.Position, (one, proposal) => one.Mirror.Append(proposal, Clone(range)));

    // The log takes the bytes.
    private static CopiedRange Clone(CopiedRange range) =>
        range with { Batches = [.. range.Batches.Select(static batch => new Memory<byte>(batch.ToArray()))] };

    private void Fail(Invariant invariant, string problem) =>
        throw new ViolationException($"{invariant}", $"{Topic}/{index}: {problem}");
}
