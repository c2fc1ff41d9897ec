using System.Text;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Workload;
using static ClusterLog.Simulation.Growth.GrowthWorkload;

namespace ClusterLog.Simulation.Growth;

/// <summary>
/// The producer and the worker of the growth world. The worker is the slower one, and retries some records. Some
/// records are delayed, and in most seeds one early record stays unfinished for good.
/// </summary>
internal sealed class GrowthClients(GrowthWorkload workload)
{
    private const int RecordsMax = 150;
    private const int HalfDayMs = 12 * 3_600_000;

    private readonly Dictionary<int, long> _dueTimes = [];

    public bool IsStopping { get; set; }

    /// <summary>Sends one record at a time. It learns the partition count only now and then.</summary>
    public async Task ProduceAsync()
    {
        var count = 1;
        for (var number = 0; number < RecordsMax && !IsStopping; number++)
        {
            count = number % 4 == 0 ? Math.Max(count, workload.Described?.Partitions.Length ?? 0) : count;
            while (!await TryProduceAsync(number, count))
            {
                await workload.PauseAsync(200);
            }

            if (number % 3 == 0)
            {
                await TryProduceAsync(number / 3, count);
            }

            await workload.PauseAsync(150);
        }
    }

    public void Work()
    {
        for (var partition = 0; partition < PartitionsMax; partition++)
        {
            Work(partition);
        }
    }

    private async Task<bool> TryProduceAsync(int number, int count)
    {
        var key = $"k{number % 8}";
        var partition = KeyHash.PartitionOf(Encoding.UTF8.GetBytes(key), count);
        using var builder = new RecordBatchBuilder();
        var delivery = new DeliveryAttributes { MessageId = $"{number}", NotBefore = DueTimeOf(number) };
        builder.Append(timestamp: 1, Encoding.UTF8.GetBytes(key), new byte[8], delivery: delivery);
        var batch = builder.Build(-1, -1, -1).ToArray();
        var (error, result) = await workload.CallsTo(partition).SendAsync(Topic, at =>
            new SimulatedRequest(at.Life).ProduceAsync(new(Topic, partition), batch, Acks.All, timeoutMs: 3_000));
        if (error == ErrorCode.None)
        {
            var holder = result.Partitions is [var ancestor] ? ancestor : partition;
            workload.History.OnStored(number, key, holder, result.BaseOffset, delivery.NotBefore);
        }

        return error == ErrorCode.None;
    }

    /// <summary>A record that is sent again keeps its due time.</summary>
    private long DueTimeOf(int number)
    {
        if (!_dueTimes.TryGetValue(number, out var dueAt))
        {
            if (number == workload.StuckNumber && workload.Stuck == StuckRecord.Delayed)
            {
                dueAt = workload.UnixNow + HalfDayMs;
            }
            else if (number != workload.StuckNumber && number % 5 == 2)
            {
                dueAt = workload.UnixNow + (1_000 * (1 + (number % 12)));
            }

            _dueTimes[number] = dueAt;
        }

        return dueAt;
    }

    private static async Task<(LeasedRecords[] Leases, Dictionary<long, WorkloadRecord> Records)> ReceiveAsync(
        TransactionRequests at)
    {
        var request = new SimulatedRequest(at.Life);
        var result = await request.ReceiveAsync(at.NewReceive(recordsMax: 2, leaseMs: 1_500));
        var records = TransactionRequests.Decode(result.Batches);
        request.Release();
        return ([.. result.Leases], records);
    }

    private async void Work(int partition)
    {
        var calls = workload.CallsTo(partition);
        while (true)
        {
            await workload.PauseAsync(500);
            var askedAt = workload.UnixNow;
            var (_, received) = await calls.SendAsync(Topic, ReceiveAsync);
            foreach (var lease in received.Leases ?? [])
            {
                // A retry does not wait for a delayed record that its first delivery has overtaken.
                var record = received.Records[lease.Offset];
                var dueBy = lease.Deliveries == 1 && !workload.WasClockWrong ? askedAt : 0;
                workload.History.OnDelivered(GrowthHistory.Worker, record.Key!, partition, lease.Offset, dueBy);
                var (verb, delayMs) = Process(record, calls);
                if (verb == SettleVerb.Ack)
                {
                    workload.History.OnProcessed(GrowthHistory.Worker, partition, lease.Offset);
                }

                var item = new SettledItem(lease.Offset, lease.Count, lease.Token, verb, delayMs, "");
                await calls.SendAsync(
                    Topic, at => new SimulatedRequest(at.Life).SettleAsync(Topic, new(Topic, partition), [item]));
            }
        }
    }

    private (SettleVerb Verb, int DelayMs) Process(WorkloadRecord record, TransactionCalls calls)
    {
        var isStuck = record.Delivery.MessageId == $"{workload.StuckNumber}";
        if (isStuck && workload.Stuck is (StuckRecord.Retried or StuckRecord.Parked))
        {
            workload.History.OnHeldForGood(record.Key!);
            return workload.Stuck == StuckRecord.Parked ? (SettleVerb.Reject, 0) : (SettleVerb.Fail, HalfDayMs);
        }

        return calls.Misbehaves(100) ? (SettleVerb.Fail, 1_000) : (SettleVerb.Ack, 0);
    }
}
