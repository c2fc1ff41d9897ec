using System.Text.Json;
using ClusterLog.Chaos.Runs;
using ClusterLog.Chaos.Workloads;
using ClusterLog.Chaos.Workloads.Gateways;
using ClusterLog.Chaos.Workloads.Kafka;
using ClusterLog.Chaos.Workloads.Recreation;
using ClusterLog.Checking.Histories;
using ClusterLog.Checking.Linearizability;
using ClusterLog.Checking.Logs;
using ClusterLog.Checking.Registers;
using Verdict = ClusterLog.Chaos.Judging.Verdict;

namespace ClusterLog.Chaos.Tests.Judging;

/// <summary>
/// A small run's folder, written by hand. <see cref="Good"/> is one in which nothing is wrong; lines are added to break it. Each takes a
/// second, so the times are those of their order.
/// </summary>
internal sealed class RecordedRun : IDisposable
{
    public const string Partition = "records/0";
    public const string Register = RunFunctions.RegisterPrefix + "0-1";
    public const string Topic = RunFunctions.TopicPrefix + "1";

    private readonly List<HistoryOperation> _lines = [];
    private readonly List<FaultSpan> _faults = [];
    private long _now;

    public RunFolder Folder { get; } = new(Directory.CreateTempSubdirectory("clusterlog-chaos-").FullName);

    /// <summary>Three acknowledged records that everybody has got, and registers that hold what was written.</summary>
    public static RecordedRun Good(Action<RecordedRun>? more = null)
    {
        var run = new RecordedRun();
        run.Add(RunFunctions.Begin, null, new RunStart(DateTimeOffset.UnixEpoch, new LoadSettings(["broker:9400"], 7, 3, 1)));
        run.Produce(1, 10, 0).Produce(1, 11, 1).Produce(1, 12, 2);
        run.Poll(11, (0, 10), (1, 11), (2, 12));
        run.Handle(1, epoch: 1, from: 0, next: 2).Commit(1, epoch: 1, next: 2).Handle(2, epoch: 2, from: 2, next: 3);
        run.Write(Register, 5).Read(Register, 5).Read(Topic, null).Write(Topic, 1).Read(Topic, 1);
        run.Recreate(static generation => generation);
        more?.Invoke(run);
        return run;
    }

    public void Dispose() => Directory.Delete(Folder.Path, recursive: true);

    public RecordedRun Produce(long producer, long value, long? offset, Outcome outcome = Outcome.Ok)
    {
        var sent = new ProduceOperation(producer, Partition, value, outcome, offset, Next());
        _lines.Add(LogHistoryFormat.ToHistory(sent, completed: Next()));
        return this;
    }

    public RecordedRun Poll(long consumer, params (long Offset, long Value)[] records)
    {
        _lines.Add(LogHistoryFormat.ToHistory(new PollOperation(consumer, Partition, Records(records), Next(), Next())));
        return this;
    }

    public RecordedRun Handle(long member, long epoch, long from, long next, string? kafkaGroup = null) =>
        Add(RunFunctions.Handle, Partition, new HandledRun(epoch, from, next, kafkaGroup), member);

    public RecordedRun Commit(long member, long epoch, long next, Outcome outcome = Outcome.Ok, string? kafkaGroup = null) =>
        Add(RunFunctions.Commit, Partition, new CommittedOffset(epoch, next, kafkaGroup), member, outcome);

    /// <summary>A worker gets a record, or says something of it. Its value is that of <see cref="Good"/> unless given.</summary>
    public RecordedRun Work(string function, long offset, long token, Outcome outcome = Outcome.Ok, long? value = null) =>
        Add<QueuedRecord[]>(function, Partition, [new(offset, token, value ?? 10 + offset)], outcome: outcome);

    /// <summary>The first two records are leased and acked.</summary>
    public RecordedRun WorkOnTwo() =>
        Work(RunFunctions.Lease, 0, 1).Work(RunFunctions.Lease, 1, 1).Work(RunFunctions.Ack, 0, 1).Work(RunFunctions.Ack, 1, 1);

    /// <summary>How far the queue has come in the end, and the offsets that its dead letters name.</summary>
    public RecordedRun EndWork(long doneBelow, params long[] letters) => Add(RunFunctions.Done, Partition, doneBelow)
        .Add(RunFunctions.Letters, Partition, letters.Select(static offset => new QueuedRecord(offset, 0, 10 + offset)));

    public RecordedRun Write(string register, long value) => Touch(register, RegisterInput.Write(value), default);

    public RecordedRun Read(string register, long? value) => Touch(register, RegisterInput.Read, new RegisterOutput(value));

    /// <summary>Adds a correct second generation of the re-created topics, after the given change to it.</summary>
    public RecordedRun Recreate(Func<Generation, Generation> change) => Add(
        RunFunctions.Generation, null, change(new Generation(2, [7, 8], [6, 7, 8, 9], new() { ["group"] = [5, 7, 8] }, 2, null)));

    public RecordedRun Shares(string[] lost, string[] repeated) =>
        Add(RunFunctions.Shares, "shares", new ShareAudit(9, 9, 9, lost, repeated));

    public RecordedRun Gateway(int confirmed, string[] lost, string[] invented) =>
        Add(RunFunctions.Reconnect, "SQS", "timeout").Add(RunFunctions.Gateway, "SQS", new GatewayAudit("SQS", confirmed, 0, lost, invented));

    public RecordedRun Fail(string who, string why) => Add(RunFunctions.Fail, who, why, outcome: Outcome.Failed);

    public RecordedRun Fault(string kind, string target, double from, double to)
    {
        _faults.Add(new FaultSpan(kind, target, (long)(from * 1e6), (long)(to * 1e6)));
        return this;
    }

    /// <summary>Ends the load, reads the log once more, and judges the folder. Without records nobody reads it.</summary>
    public Verdict Judge(params (long Offset, long Value)[] final)
    {
        Add(RunFunctions.Quiet, null, 1);
        if (final.Length > 0)
        {
            _lines.Add(LogHistoryFormat.ToHistory(new FinalRead(99, Partition, 0, Records(final)), Next(), Next()));
        }

        using (var file = File.Create(Folder.History))
        {
            var writer = new HistoryWriter(file);
            _lines.ForEach(writer.Write);
        }

        var format = new JsonSerializerOptions(JsonSerializerDefaults.Web);
        File.WriteAllLines(Folder.Faults, _faults.Select(fault => JsonSerializer.Serialize(fault, format)));
        return Chaos.Judging.Judge.Run(Folder);
    }

    /// <summary>As it should end.</summary>
    public Verdict Judge() => Judge((0, 10), (1, 11), (2, 12));

    private static LogRecord[] Records((long Offset, long Value)[] records) =>
        [.. records.Select(static record => new LogRecord(record.Offset, record.Value))];

    private RecordedRun Touch(string register, RegisterInput input, RegisterOutput output)
    {
        _lines.Add(RegisterHistory.ToHistory(
            new Operation<RegisterInput, RegisterOutput>(1, input, output, Outcome.Ok, Next(), Next()), register));
        return this;
    }

    private RecordedRun Add<T>(string function, string? key, T value, long process = 0, Outcome outcome = Outcome.Ok)
    {
        var json = JsonSerializer.SerializeToElement(value, RunFunctions.Format);
        _lines.Add(new HistoryOperation(process, outcome, function, key, json, Next(), Next()));
        return this;
    }

    private long Next() => _now += 500_000;
}
