using System.Text;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Workload;
using static ClusterLog.Simulation.Growth.GrowthWorkload;

namespace ClusterLog.Simulation.Growth;

/// <summary>The producer and the worker of the growth world. The worker is the slower one.</summary>
internal sealed class GrowthClients(GrowthWorkload workload)
{
    private const int RecordsMax = 150;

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
        var delivery = new DeliveryAttributes { MessageId = $"{number}" };
        builder.Append(timestamp: 1, Encoding.UTF8.GetBytes(key), new byte[8], delivery: delivery);
        var batch = builder.Build(-1, -1, -1).ToArray();
        var (error, result) = await workload.CallsTo(partition).SendAsync(Topic, at =>
            new SimulatedRequest(at.Life).ProduceAsync(new(Topic, partition), batch, Acks.All, timeoutMs: 3_000));
        if (error == ErrorCode.None)
        {
            var holder = result.Partitions is [var ancestor] ? ancestor : partition;
            workload.History.OnStored(number, key, holder, result.BaseOffset);
        }

        return error == ErrorCode.None;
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
            var (_, received) = await calls.SendAsync(Topic, ReceiveAsync);
            foreach (var lease in received.Leases ?? [])
            {
                for (var offset = lease.Offset; offset < lease.Offset + lease.Count; offset++)
                {
                    var key = received.Records[offset].Key!;
                    workload.History.OnDelivered(GrowthHistory.Worker, key, partition, offset);
                    workload.History.OnProcessed(GrowthHistory.Worker, partition, offset);
                }

                var ack = new SettledItem(lease.Offset, lease.Count, lease.Token, SettleVerb.Ack, DelayMs: 0, "");
                await calls.SendAsync(
                    Topic, at => new SimulatedRequest(at.Life).SettleAsync(Topic, new(Topic, partition), [ack]));
            }
        }
    }
}
