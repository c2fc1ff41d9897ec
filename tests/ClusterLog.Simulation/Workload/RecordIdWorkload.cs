using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>
/// A short world in which clients write records with unordered timestamps, read their ids, hide them and trim by
/// length. Checks <see cref="Invariant.RecordIdsNeverChange"/> and <see cref="Invariant.HiddenRecordsStayHidden"/>.
/// </summary>
internal sealed class RecordIdWorkload : IWorkload
{
    public const string Name = "ids";

    private const string Topic = "stream";

    private readonly World _world;
    private readonly SimulatedRandom _random;
    private readonly TransactionCalls _calls;
    private readonly SortedList<long, long> _timeByOffset = [];
    private readonly List<long> _hidden = [];
    private readonly Dictionary<LogIndex, ulong> _digests = [];
    private readonly Dictionary<int, LogIndex> _checked = [];
    private long _clock = 1_700_000_000_000;
    private string? _missing = "the topic is not created";

    private RecordIdWorkload(World world)
    {
        (_world, _random) = (world, ClusterWorkload.RandomOf(world, 0));
        _calls = new(world, _random);
    }

    public static SimulationResult Run(ulong seed, TextWriter? text) =>
        TransactionWorkload.RunShortWorld(seed, text, Name, static world => new RecordIdWorkload(world));

    public async void Start(World world)
    {
        while (world.Brokers.All(static broker => TransactionCalls.Find(broker.Life, Topic) is null))
        {
            await _calls.PauseAsync(600);
            var target = _random.Next(1, world.Brokers.Count + 1);
            world.Clients.Call(target, (broker, _) => Create(broker.Life!), static () => { });
        }

        // Ids are first used some time after the first writes and trims.
        _missing = "no record was hidden since the faults ended";
        for (var (round, firstUse) = (0, _random.Next(60)); !world.IsHealed; round++)
        {
            _calls.SendLate(Topic, ProduceAsync);
            _calls.SendLate<bool>(Topic, _random.Chance(150) ? TrimAsync : round < firstUse ? ProduceAsync : HideAsync);
            await _calls.PauseAsync(150);
        }

        while (await _calls.SendAsync(Topic, HideAsync) is not (ErrorCode.None, true))
        {
            await _calls.SendAsync(Topic, ProduceAsync);
            await _calls.PauseAsync(300);
        }

        _missing = null;
    }

    public void OnStep(SimulatedBroker broker)
    {
        if (TransactionCalls.Find(broker.Life, Topic) is not { } address
            || broker.Find(address.Group) is not { IsStopped: false, Machine: Partition { Ids: { } ids } log } replica)
        {
            return;
        }

        if (replica.IsReadyToServe && log.FirstStoredOffset > ids.Marks.From)
        {
            Fail($"the log starts at {log.FirstStoredOffset}, after the first mark at {ids.Marks.From}");
        }

        if (_checked.GetValueOrDefault(broker.Id) != replica.Applied)
        {
            var (entry, digest) = (_checked[broker.Id] = replica.Applied, new ReplicaProbe(replica).FullStateDigest());
            var isEqual = _digests.TryAdd(entry, digest) || _digests[entry] == digest;
            TransactionHistory.Require(isEqual, Invariant.EqualStates, $"replicas differ at entry {entry}");
        }
    }

    public string? MissingForLiveness(World world) => _missing;

    private static void Fail(string problem) =>
        throw new ViolationException(nameof(Invariant.RecordIdsNeverChange), problem);

    /// <summary>Computes an id's time from a mark and the stored batches. Null if those are gone.</summary>
    private static async Task<long?> ReadTimeAsync(TransactionRequests at, IdMark mark, long offset)
    {
        var (next, time) = mark;
        while (next <= offset)
        {
            var batches = await at.ExportAsync(next);
            if (batches.Count == 0)
            {
                return null;
            }

            foreach (var batch in batches.TakeWhile(_ => next <= offset))
            {
                _ = RecordBatchHeader.TryRead(batch, out var header);
                (next, time) = (header.NextOffset, Math.Max(time, header.MaxTimestamp));
            }
        }

        return time;
    }

    private async void Create(BrokerLife life)
    {
        try
        {
            life.RequireLevel(FeatureLevel.Streams);
            await life.MetadataService.ProposeAsync(new CreateTopicCommand(Topic, 1, 3, 1, []), default);
        }
        catch (BrokerException error)
        {
            _world.Trace.Note($"client: the topic is not created: {error.Message}");
        }
    }

    private async Task<bool> ProduceAsync(TransactionRequests at)
    {
        using var builder = new RecordBatchBuilder();
        _clock += _random.Next(4_000);
        for (var count = _random.Next(1, 4); count > 0; count--)
        {
            builder.Append(_clock + _random.Next(_random.Chance(100) ? 40_000 : 2_000), key: null, new byte[200]);
        }

        return await at.ProduceAsync(builder.Build().ToArray(), isTransactional: false) is not null;
    }

    private Task<bool> TrimAsync(TransactionRequests at)
    {
        var length = _random.Next(60);
        return at.AskAsync<Partition, bool>(static _ => true, (log, proposal) => log.ProposeStart(
            proposal,
            log.Ids?.Visible.FindStart(new(length, Before: 0, IsApproximate: false, long.MaxValue))
                ?? Math.Max(0, log.HighWatermark - length)));
    }

    /// <summary>Checks the id of a random record and the earlier hidden ones, and then hides that record.</summary>
    private async Task<bool> HideAsync(TransactionRequests at)
    {
        await at.AskAsync<Partition, bool>(static _ => true, TrackIdsCommand.Propose);
        var acknowledged = _hidden.ToArray();
        var (offset, mark, bounds) = await at.AskAsync((Partition log) => Choose(log, acknowledged));
        if (offset < 0 || await ReadTimeAsync(at, mark, offset) is not { } time)
        {
            return false;
        }

        if (time < bounds.Low || time > bounds.High)
        {
            Fail($"offset {offset} has time {time} by the log, and {bounds} in memory");
        }

        Observe(offset, time);
        await at.AskAsync<Partition, bool>(
            static _ => true, (log, proposal) => log.Ids!.ProposeHide(proposal, [new(time, offset)]));
        _hidden.Add(offset);
        return true;
    }

    private (long Offset, IdMark Mark, IdBounds Bounds) Choose(Partition log, long[] hidden)
    {
        var (ids, first, end) = (log.Ids!, log.StartOffset, log.HighWatermark);
        var shown = Array.FindAll(hidden, offset => offset >= first && !ids.Hidden.Contains(offset));
        var length = Enumerable.Range((int)first, (int)(end - first)).Count(offset => !ids.Hidden.Contains(offset));
        TransactionHistory.Require(
            shown.Length == 0 && length == ids.Visible.Count(),
            Invariant.HiddenRecordsStayHidden,
            $"offsets [{string.Join(' ', shown)}] are visible again; {length} are counted as {ids.Visible.Count()}");
        if (first == end)
        {
            return (-1, default, default);
        }

        var chosen = first + _random.Next((int)(end - first));
        return (chosen, ids.Marks.All.Last(mark => mark.Offset <= chosen), ids.BoundsAt(chosen));
    }

    private void Observe(long offset, long time)
    {
        _timeByOffset.TryAdd(offset, time);
        var (times, i) = (_timeByOffset.Values, _timeByOffset.IndexOfKey(offset));
        if (times[i] != time || (i > 0 && times[i - 1] > time) || (i + 1 < times.Count && times[i + 1] < time))
        {
            Fail($"offset {offset} has time {time}; seen: {string.Join(' ', _timeByOffset.Skip(i - 1).Take(3))}");
        }
    }
}
