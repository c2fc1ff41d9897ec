using System.Buffers;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Brokers;

/// <summary>
/// One call of a production service, in the place of a protocol's request. Every failure is thrown as a
/// <see cref="BrokerException"/>. Batches in a result are valid until <see cref="ServiceRequest.Release"/>.
/// </summary>
internal sealed class SimulatedRequest : ServiceRequest
{
    private readonly BrokerLife _life;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ProduceResult _produced;
    private FetchedPartition _fetched;

    public SimulatedRequest(SimulatedConnection connection)
        : base(connection.Caller, connection.Life.Services.Shared)
    {
        _life = connection.Life;
        StartedAt = _life.Time.GetTimestamp();
    }

    /// <summary>A request on a connection of its own.</summary>
    public SimulatedRequest(BrokerLife life)
        : this(new SimulatedConnection(life))
    {
    }

    public override string ApiName => "Simulated";

    /// <param name="summary">Required for a batch in Kafka's format.</param>
    public async Task<ProduceResult> ProduceAsync(
        PartitionKey target,
        byte[] batch,
        Acks acks,
        int timeoutMs,
        bool isTransactional = false,
        KafkaBatchSummary? summary = null,
        int partitionCount = 0)
    {
        var records = new ReadOnlySequence<byte>(batch);
        _life.Services.Produce.Produce(
            this, target, records, acks, timeoutMs, backlog: false, isTransactional, sentBytes: null, summary,
            partitionCount);
        await _ended.Task;
        return _produced;
    }

    public async Task<FetchedPartition> FetchAsync(FetchPartition wanted, int waitMs = 0, string? rack = null)
    {
        _life.Services.Fetch.Fetch(this, [wanted], waitMs, minBytes: 1, wanted.MaxBytes, rack);
        await _ended.Task;
        return _fetched;
    }

    public Task<ReceiveResult> ReceiveAsync(ReceiveArguments arguments) =>
        EndAsync(_life.Services.Receive.ReceiveAsync(this, arguments));

    public Task<SettleResult> SettleAsync(string subscription, PartitionKey target, IReadOnlyList<SettledItem> items) =>
        EndAsync(_life.Services.Settle.SettleAsync(this, subscription, target, items, timeoutMs: 0));

    public override void Weigh(long bytes)
    {
        // Simulated connections have no backpressure.
    }

    public override void Shelve()
    {
        // See Weigh.
    }

    public override void Complete(in ProduceResult result)
    {
        _produced = result;
        _ended.SetResult();
    }

    public override void Complete(IReadOnlyList<FetchedPartition> partitions)
    {
        _fetched = partitions[0];
        _ended.SetResult();
    }

    public override void Fail(
        ErrorCode code, string message, int retryAfterMs = 0, (ReplicaId Replica, Term Term) leader = default) =>
        _ended.SetException(new BrokerException(code, message, retryAfterMs) { Leader = leader });

    /// <summary>Only a disk that fails or loses power excuses an unexpected exception.</summary>
    protected override void LogFault(Exception exception)
    {
        var broker = _life.Services.Broker;
        var isExcused = _life.IsDead || (exception is IOException && (broker.Disk.HasFailed || broker.IsDamaged));
        if (!isExcused)
        {
            throw new ViolationException(
                nameof(Invariant.NoInternalError), $"A service of {broker} threw: {exception}");
        }
    }

    private async Task<T> EndAsync<T>(Task<T> call)
    {
        try
        {
            return await call;
        }
        catch (Exception error) when (error is not (BrokerException or ViolationException))
        {
            // Maps the exception as every protocol does, and throws the result.
            FailWith(error);
            await _ended.Task;
            throw;
        }
    }
}
