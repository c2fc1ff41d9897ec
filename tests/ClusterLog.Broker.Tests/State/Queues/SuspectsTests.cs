using System.Buffers;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>Crashing workers against the queue's state machine. Every command and state goes through its codec.</summary>
public sealed class SuspectsTests
{
    private const int Count = 60;
    private const int LeaseMs = 1_000;

    private static readonly LogIndex Id = new(7);

    private QueueTable _table = new();
    private ulong _index;
    private long _now = 1;

    public SuspectsTests() => Apply(new OpenChange(Id, 0));

    private PartitionQueue Queue => _table.Find(Id)!;

    [Fact]
    public void Lease_WorkersCrashOnRandomRecords_DeadLettersExactlyThose()
    {
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var (failuresMax, isSorted) = (random.Next(1, 6), random.Next(2) == 0);
            long[] poison = [.. Enumerable.Range(0, random.Next(1, 6)).Select(_ => random.NextInt64(Count)).Distinct().Order()];
            Apply(new CloseChange(Id));
            Apply(new OpenChange(Id, 0));
            if (isSorted)
            {
                Apply(new SortChange(Id, 0, Count, [(0, Count)]));
            }

            for (var step = 0; step < 1_000 && (Queue.Next < Count || Queue.Aside.Count + Queue.Runs.Records > Queue.Runs.Dead); step++)
            {
                var mode = (IsolationMode)random.Next(1, 4);
                QueuePick[]? picks = isSorted ? [.. Enumerable.Range(0, Count).Select(static i => new QueuePick(i, 1, (ulong)i + 1))] : null;
                Work(Lease(mode, failuresMax, random.Next(1, 50), picks), mode, poison);
                _now += random.Next(2 * LeaseMs);
            }

            var left = Queue.Runs.InOrder.Select(static run => (run.State, run.Failures, Offsets: Offsets(run.First, run.Count))).ToList();
            Assert.True(poison.SequenceEqual(left.SelectMany(static run => run.Offsets)), $"seed {seed}");
            Assert.True(left.TrueForAll(run => run.State == RunState.Dead && run.Failures == failuresMax), $"seed {seed}");
        }
    }

    [Fact]
    public void Lease_AfterOneCrash_RedeliversEverythingTogether()
    {
        Lease(IsolationMode.ByBroker, failuresMax: 5);
        _now += LeaseMs;
        var again = Assert.Single(Lease(IsolationMode.ByBroker, failuresMax: 5));
        Assert.Equal((Count, 1, false), (again.Count, again.Failures, again.IsSuspect));
    }

    [Fact]
    public void Lease_Deferred_SkipsSuspectsAndDeliversNewRecords()
    {
        Lease(IsolationMode.ByBroker, failuresMax: 2, recordsMax: 10);
        _now += LeaseMs;
        Assert.Equal(10, Assert.Single(Lease(IsolationMode.Deferred, failuresMax: 2)).First);
        Assert.False(Queue.HasReady(_now, Count, QueueLimits.None with { Isolation = IsolationMode.Deferred }));
        Assert.Equal(1, Assert.Single(Lease(IsolationMode.ByBroker, failuresMax: 2)).Count);
    }

    [Fact]
    public void Lease_OnlyRecordExpiresOnItsLastAttempt_GetsNoFurtherOne()
    {
        Lease(IsolationMode.ByBroker, failuresMax: 1, recordsMax: 1);
        _now += LeaseMs;
        Lease(IsolationMode.ByBroker, failuresMax: 1);
        Assert.Equal(1, Queue.Runs.Dead);
    }

    [Fact]
    public void Lease_WorkerNeverSurvivesTheReceive_DeadLettersEventually()
    {
        for (var i = 0; i <= Suspects.ExpiriesMax; i++, _now += LeaseMs)
        {
            Assert.Equal(0, Queue.Runs.Dead);
            Lease(IsolationMode.ByClient, failuresMax: 1, recordsMax: 1);
        }

        Assert.Equal(1, Queue.Runs.Dead);
    }

    private static IEnumerable<long> Offsets(long first, long count) => Enumerable.Range(0, (int)count).Select(i => first + i);

    private void Work(IReadOnlyList<QueueLease> leases, IsolationMode mode, long[] poison)
    {
        foreach (var (lease, offset) in leases.SelectMany(static lease => Offsets(lease.First, lease.Count).Select(offset => (lease, offset))))
        {
            var ack = new SettleChange(Id, offset, 1, lease.Token, SettleVerb.Ack, 0, 0, "");
            if (lease.IsSuspect && mode == IsolationMode.ByClient)
            {
                Apply(ack with { Verb = SettleVerb.Isolate });
            }

            if (poison.Contains(offset))
            {
                return;
            }

            Apply(ack);
        }
    }

    private IReadOnlyList<QueueLease> Lease(IsolationMode mode, int failuresMax, int recordsMax = Count, QueuePick[]? picks = null) =>
        Apply(new LeaseChange(Id, recordsMax, LeaseMs, failuresMax, QueueLimits.None with { Isolation = mode }, picks));

    private IReadOnlyList<QueueLease> Apply(QueueChange change)
    {
        var command = PartitionCommandCodec.Decode(new QueueCommand(_now, [change]).Encode(), out _);
        List<QueueOutcome> outcomes = [];
        _table.Apply(new LogIndex(++_index), (QueueCommand)command!, new QueueBounds(0, Count, long.MaxValue), outcomes);
        Assert.Equal(ErrorCode.None, outcomes[0].Error);

        var state = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(state);
        QueueTableCodec.Write(ref writer, _table);
        writer.Flush();
        var reader = new WireReader(state.WrittenMemory);
        _table = QueueTableCodec.Read(ref reader, startOffset: 0);
        return outcomes[0].Leases;
    }
}
