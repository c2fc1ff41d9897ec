using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;
using static ClusterLog.Simulation.Transactions.TransactionHistory;
using static ClusterLog.Simulation.Transactions.TransactionWorkload;

namespace ClusterLog.Simulation.Transactions;

/// <summary>Takes cuts as the CLI does, slowly copies the topic that is compacted or trimmed, and restores the first copy.</summary>
internal sealed class BackupClient(World world, TransactionCalls calls, TransactionHistory history)
{
    public const string Restored = "restored";

    private readonly List<(Dictionary<string, Cut> Cuts, Dictionary<long, WorkloadRecord> Records)> _backups = [];
    private (List<byte[]> Batches, Cut Cut, Dictionary<long, WorkloadRecord> Records)? _first;
    private bool _isRestored;

    public bool IsDone { get; private set; }

    public async void Start()
    {
        for (var id = 1; !world.IsHealed || _backups.Count == 0 || (_first is not null && !_isRestored); id++)
        {
            await calls.PauseAsync(8_000);
            try
            {
                await (_first is var (batches, cut, records) && !_isRestored ? RestoreAsync(batches, cut, records) : BackUpAsync(id));
            }
            catch (BrokerException error)
            {
                Require(ErrorCodes.IsTransient(error.Code), Invariant.BackupsAreWhole, $"a backup or restore failed with {error.Code}");
            }
        }

        // The hold of a killed backup must expire.
        while (await TryAskAsync(() => HoldAsync(0, static _ => 1)) is null)
        {
        }

        while (await TryAskAsync(() => calls.CallAsync(Cleaned, static at => at.AskAsync(static (Partition one) => UntilOf(one, 0)))) != 0)
        {
        }

        IsDone = true;
    }

    /// <summary>Call when every outcome is known.</summary>
    public void Judge()
    {
        var committed = history.Writes.FindAll(static write => write.Offset is not null && write.Transaction.IsCommitted == true);
        foreach (var (cuts, records) in _backups)
        {
            var included = committed.FindAll(write => cuts[write.Topic].Has(write.Offset!.Value));
            var partial = committed.Except(included).Select(static write => write.Transaction).Intersect(included.Select(static write => write.Transaction)).FirstOrDefault();
            Require(partial is null, Invariant.BackupsAreWhole, $"a backup has a part of {partial}");
            var lost = included.Find(write => write.Topic == Cleaned && write.Offset >= cuts[Cleaned].Start && !records.ContainsKey(write.Offset.Value)
                && !history.Writes.Exists(later => later.MaySupersede(write) && cuts[Cleaned].Has(later.Offset!.Value)));
            Require(lost is null, Invariant.BackupsAreWhole, $"a backup lacks {lost}");
        }
    }

    private async Task<long?> TryAskAsync(Func<Task<long>> ask)
    {
        await calls.PauseAsync(1_000);
        try
        {
            return await ask();
        }
        catch (BrokerException error) when (error.IsTransient)
        {
            return null;
        }
    }

    private async Task BackUpAsync(long id)
    {
        // A late repeat can take an ended hold again, so only an unchanged expiry shows that it has lasted.
        var until = await HoldAsync(id, static partition => partition.UnixNow + BackupHolds.LifetimeMs);
        var pausedAt = await calls.CallAsync(InternalTopics.Transactions, static at => at.AskAsync(static (TransactionCoordinator one) =>
            one.TryPauseCommits() ? one.Replica.Applied : throw new BrokerException(ErrorCode.TooManyRequests, "Committing.")));
        var cuts = new Dictionary<string, Cut>();
        foreach (var topic in new[] { Journal, Queue, Cleaned })
        {
            await calls.PauseAsync(100);
            cuts[topic] = await calls.CallAsync(topic, static at => at.AskAsync(static (Partition one) =>
                new Cut(one.StartOffset, one.HighWatermark, [.. one.Transactions?.Ledger.Open.SelectMany(static open => open.Work.Ranges) ?? []])));
        }

        if (await calls.CallAsync(InternalTopics.Transactions, static at => at.AskAsync(static (TransactionCoordinator one) => one.ResumeCommits())) <= pausedAt)
        {
            await calls.PauseAsync(5_000);
            var (batches, records) = await CopyAsync(Cleaned, cuts[Cleaned]);
            if (await calls.CallAsync(Cleaned, at => at.AskAsync((Partition one) => UntilOf(one, id))) == until)
            {
                records.ToList().ForEach(record => history.Delivered(record.Key, record.Value.Number));
                _backups.Add((cuts, records));
                _first ??= records.Count > 0 ? (batches, cuts[Cleaned], records) : null;
            }
        }

        await HoldAsync(id, static _ => 0);
    }

    private Task<long> HoldAsync(long id, Func<Partition, long> until) => calls.CallAsync(Cleaned, at => at.AskAsync<Partition, long>(
        one => UntilOf(one, id), (one, proposal) => one.Replica.Propose(proposal, EntryKind.Command, 0, 0, new BackupHoldCommand(id, until(one)).Encode())));

    private static long UntilOf(Partition partition, long id) => partition.Trimmer.Holds.All.FirstOrDefault(hold => hold.Id == id).Until;

    private async Task<(List<byte[]>, Dictionary<long, WorkloadRecord>)> CopyAsync(string topic, Cut cut)
    {
        var (batches, records) = (new List<byte[]>(), new Dictionary<long, WorkloadRecord>());
        for (var next = cut.Start; next < cut.End;)
        {
            var from = next;
            var read = await calls.CallAsync(topic, at => at.ExportAsync(from));
            next = read.Count == 0 ? cut.End : next;
            foreach (var batch in read.TakeWhile(_ => next < cut.End))
            {
                RecordBatchHeader.TryRead(batch, out var header);
                batches.Add(cut.Has(header.BaseOffset) ? batch : TransactionMarker.HoleFor(batch));
                WorkloadRecord.Read(batches[^1], records);
                next = header.NextOffset;
            }
        }

        return (batches, records);
    }

    private async Task RestoreAsync(List<byte[]> batches, Cut cut, Dictionary<long, WorkloadRecord> records)
    {
        RecordBatchHeader.TryRead(batches[0], out var first);
        byte[][] filler = first.BaseOffset > 0 ? [TransactionMarker.Empty(new() { LastOffsetDelta = (int)first.BaseOffset - 1 })] : [];
        foreach (var some in filler.Concat(batches).Chunk(3).Append([]))
        {
            await calls.CallAsync(Restored, at => at.AskAsync<Partition, long>(static one => one.HighWatermark, (one, proposal) => PartitionImport.Propose(
                one, proposal, [.. some.Select(static batch => new Memory<byte>([.. batch]))], some is [] ? new(cut.Start, 0, 0, new()) : null)));
        }

        var bounds = await calls.CallAsync(Restored, static at => at.AskAsync(static (Partition one) => (one.StartOffset, one.HighWatermark)));
        var (_, found) = await CopyAsync(Restored, cut);
        _isRestored = bounds == (cut.Start, cut.End) && found.Select(static one => (one.Key, one.Value.Number)).SequenceEqual(records.Select(static one => (one.Key, one.Value.Number)));
        Require(_isRestored, Invariant.BackupsAreWhole, $"the restored offsets {bounds} differ from their backup");
    }

    private sealed record Cut(long Start, long End, List<(long First, long End)> Open)
    {
        public bool Has(long offset) => offset < End && !Open.Exists(range => range.First <= offset && offset < range.End);
    }
}
