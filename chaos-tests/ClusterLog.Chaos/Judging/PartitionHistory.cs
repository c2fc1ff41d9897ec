using ClusterLog.Checking.Histories;
using ClusterLog.Checking.Logs;

namespace ClusterLog.Chaos.Judging;

/// <summary>All that was seen of one partition of the records' topic. Filled in the order of the history.</summary>
internal sealed class PartitionHistory
{
    /// <summary>What was done to the log and seen of it, until it has been judged.</summary>
    public List<ProduceOperation> Produces { get; } = [];

    public List<PollOperation> Polls { get; } = [];

    public List<SeekOperation> Seeks { get; } = [];

    public List<FinalRead> FinalReads { get; } = [];

    /// <summary>What members of the group have processed, and committed.</summary>
    public List<GroupRun> Handled { get; } = [];

    public List<GroupCommit> Commits { get; } = [];

    /// <summary>What has become of the records as work.</summary>
    public QueueHistory Queue { get; } = new();

    /// <summary>When records were acknowledged, in microseconds of the run, in that order.</summary>
    public List<long> AcknowledgedAt { get; } = [];

    /// <summary>The offset after the last record in the end; 0 where nobody read it then.</summary>
    public long End => FinalReads.SelectMany(static final => final.Records).Select(static record => record.Offset + 1).DefaultIfEmpty().Max();

    /// <summary>What there is to be judged about the log itself.</summary>
    public LogHistory ToLogHistory() => new() { Produces = Produces.ConvertAll(Locate), Polls = Polls, Seeks = Seeks, FinalReads = FinalReads };

    /// <summary>Lets go of what has been judged: a long run has millions of records.</summary>
    public void Forget()
    {
        Reset(Produces);
        Reset(Polls);
        Reset(FinalReads);
        Reset(Queue.Events);
    }

    // When a later batch proves that an earlier one is stored, librdkafka acknowledges the earlier one without an offset.
    private ProduceOperation Locate(ProduceOperation produce) =>
        produce.Offset != Confluent.Kafka.Offset.Unset.Value ? produce
        : FinalReads.Count == 0 ? produce with { Outcome = Outcome.Unknown, Offset = null }
        : produce with { Offset = OffsetOrEnd(produce.Value) };

    private long OffsetOrEnd(long value) =>
        FinalReads.SelectMany(static final => final.Records).FirstOrDefault(record => record.Value == value, new(End, 0)).Offset;

    private static void Reset<T>(List<T> list)
    {
        list.Clear();
        list.TrimExcess();
    }
}
