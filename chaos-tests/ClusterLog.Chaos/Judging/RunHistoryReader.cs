using System.Text.Json;
using ClusterLog.Chaos.Runs;
using ClusterLog.Chaos.Workloads;
using ClusterLog.Chaos.Workloads.Gateways;
using ClusterLog.Chaos.Workloads.Kafka;
using ClusterLog.Chaos.Workloads.Recreation;
using ClusterLog.Chaos.Workloads.Transfers;
using ClusterLog.Checking.Histories;
using ClusterLog.Checking.Logs;
using ClusterLog.Checking.Registers;

namespace ClusterLog.Chaos.Judging;

/// <summary>Reads a run's history line by line, and keeps of each what somebody will judge.</summary>
internal sealed class RunHistoryReader
{
    // Lines of the log are translated so many at a time.
    private const int ChunkMax = 4096;

    private readonly RunHistory _history = new();
    private readonly Dictionary<string, string> _partitions = [];
    private readonly List<HistoryOperation> _chunk = new(ChunkMax);
    private long _last;

    private RunHistoryReader()
    {
    }

    /// <exception cref="HistoryFormatException">A line is not one of a run's history, or was cut short.</exception>
    public static RunHistory Read(RunFolder folder)
    {
        using var file = new FileStream(folder.History, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, 1 << 20);
        return new RunHistoryReader().Read(file);
    }

    private RunHistory Read(Stream stream)
    {
        foreach (var operation in HistoryReader.Read(stream))
        {
            _last = Math.Max(_last, operation.Completed ?? operation.Invoked);
            Add(operation);
        }

        Translate();
        _history.Deliveries.Sort(static (one, other) => one.At.CompareTo(other.At));
        _history.QuietAt = _history.QuietAt == 0 ? _last : _history.QuietAt;
        return _history;
    }

    private void Add(HistoryOperation operation)
    {
        switch (operation.Function)
        {
            case RunFunctions.Begin:
                _history.Start = Value<RunStart>(operation);
                break;
            case RunFunctions.Quiet:
                _history.QuietAt = operation.Invoked;
                break;
            case RunFunctions.Fail:
                _history.Failures.Add($"{operation.Key} at {operation.Invoked / 1e6:F3} s: {operation.Value}");
                break;
            case RunFunctions.Handle:
                var run = Value<HandledRun>(operation);
                Partition(operation).Handled.Add(new GroupRun(operation.Process, run.Epoch, run.From, run.Next, run.KafkaGroup));
                break;
            case RunFunctions.Commit:
                Count(operation);
                var offset = Value<CommittedOffset>(operation);
                Partition(operation).Commits.Add(new GroupCommit(operation.Process, offset.Epoch, offset.Next, operation.Outcome, offset.KafkaGroup));
                break;
            case RunFunctions.Lease or RunFunctions.Ack or RunFunctions.Release or RunFunctions.Retry or RunFunctions.Reject
                or RunFunctions.Extend:
                AddToQueue(operation);
                break;
            case RunFunctions.Done:
                Partition(operation).Queue.DoneBelow = Value<long>(operation);
                break;
            case RunFunctions.Letters:
                Partition(operation).Queue.Letters = Value<QueuedRecord[]>(operation);
                break;
            case RunFunctions.Grow:
                Count(operation);
                break;
            case RunFunctions.Elections:
                _history.Elections = Value<long>(operation);
                break;
            case RunFunctions.Redis:
                _history.RedisStreams.Add(Value<Workloads.Redis.RedisAudit>(operation));
                break;
            case RunFunctions.Shares:
                _history.Shares.Add(Value<ShareAudit>(operation));
                break;
            case RunFunctions.Gateway:
                _history.Gateways.Add(Value<GatewayAudit>(operation));
                break;
            case RunFunctions.Audit:
                _history.Audits.Add(Value<LedgerAudit>(operation));
                break;
            case RunFunctions.Generation:
                _history.Generations.Add(Value<Generation>(operation));
                break;
            case "read" or "write":
                Count(operation);
                var isTopic = operation.Key?.StartsWith(RunFunctions.TopicPrefix, StringComparison.Ordinal) == true;
                (isTopic ? _history.Topics : _history.Registers).AddRange(RegisterHistory.FromHistory([operation]));
                break;
            case "leader":
                _history.Leaders.Add(new LeaderSpan(
                    operation.Key ?? "", operation.Invoked, operation.Process, operation.Value.GetProperty("term").GetInt64()));
                break;
            case not RunFunctions.Reconnect:
                AddToLog(operation);
                break;
        }
    }

    private void AddToQueue(HistoryOperation operation)
    {
        // Workers use old leases on purpose: to be refused is no error that a fault has caused.
        if (operation.Outcome != Outcome.Failed)
        {
            Count(operation);
        }

        Partition(operation).Queue.Events.AddRange(Value<QueuedRecord[]>(operation).Select(record =>
            new QueueEvent(operation.Function, record, operation.Outcome, operation.Invoked, operation.Completed ?? long.MaxValue)));
    }

    private void AddToLog(HistoryOperation operation)
    {
        if (operation.Function == "produce")
        {
            Count(operation);
            if (operation is { Outcome: Outcome.Ok, Completed: { } completed })
            {
                Partition(operation).AcknowledgedAt.Add(completed);
                _history.Deliveries.Add(new Delivery(completed, completed - operation.Invoked));
            }
        }

        // Millions of operations share a few names.
        _chunk.Add(operation with { Key = NameOf(operation) });
        if (_chunk.Count == ChunkMax)
        {
            Translate();
        }
    }

    private void Translate()
    {
        var log = LogHistoryFormat.FromHistory(_chunk);
        _chunk.Clear();
        Array.ForEach([.. log.Produces], produce => _history.Partitions[produce.Partition].Produces.Add(produce));
        Array.ForEach([.. log.Polls], poll => _history.Partitions[poll.Partition].Polls.Add(poll));
        Array.ForEach([.. log.Seeks], seek => _history.Partitions[seek.Partition].Seeks.Add(seek));
        Array.ForEach([.. log.FinalReads], final => _history.Partitions[final.Partition].FinalReads.Add(final));
    }

    private void Count(HistoryOperation operation)
    {
        _history.Operations++;
        if (operation.Outcome != Outcome.Ok)
        {
            (operation.Outcome == Outcome.Failed ? _history.FailedAt : _history.UnknownAt).Add(operation.Completed ?? operation.Invoked);
        }
    }

    private PartitionHistory Partition(HistoryOperation operation) => _history.Partitions[NameOf(operation)];

    private string NameOf(HistoryOperation operation)
    {
        var key = operation.Key ?? throw new HistoryFormatException(
            $"The {operation.Function} of process {operation.Process} invoked at {operation.Invoked} has no key, expected the partition.");
        if (!_partitions.TryGetValue(key, out var name))
        {
            _partitions[key] = name = key;
            _history.Partitions.Add(name, new PartitionHistory());
        }

        return name;
    }

    private static T Value<T>(HistoryOperation operation) => operation.Value.Deserialize<T>(RunFunctions.Format)
        ?? throw new HistoryFormatException($"The {operation.Function} invoked at {operation.Invoked} has no value.");
}
