using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Queues;

public sealed class FailureDetailsTests
{
    private static readonly LogIndex Subscription = new(7);
    private static readonly QueueRun Dead = new(0, 1, RunState.Dead);

    private readonly QueueTable _table = new();

    [Fact]
    public void Add_BeyondTheLimit_EvictsTheOldest()
    {
        var details = new FailureDetails();
        for (var letter = 0; letter < 1000; letter++)
        {
            details.Add(new(default, default, letter), $"{letter,4000}");
        }

        Assert.Null(details.FindRecent(new(default, default, 400)));
        Assert.Equal("600", details.FindRecent(new(default, default, 600))?.Trim());
    }

    [Fact]
    public void Explain_OfManyRecords_KeepsOneText_ThroughACheckpoint_UntilTheLastLetterIsStored()
    {
        var queue = AddQueue(Subscription, dead: 3);
        Apply(new ExplainChange(Subscription, 0, 3, "at Bill()"), new ExplainChange(Subscription, 0, 3, "too late"));
        Assert.Equal(9, queue.Runs.DetailsBytes);

        var restored = QueueTableHex.Read(QueueTableHex.Of(_table), startOffset: 0, out _).Queues.Single();
        Assert.Equal("at Bill()", restored.Runs.FirstDead!.Details);
        Assert.Equal(9, restored.Runs.DetailsBytes);

        Apply(new CopiedChange(Subscription, 0), new CopiedChange(Subscription, 1) { RetryAt = 5 });
        Assert.Equal(["", "at Bill()"], queue.Runs.InOrder.Select(static run => run.Details));
        Apply(new CopiedChange(Subscription, 2));
        Assert.Equal(0, queue.Runs.DetailsBytes);
    }

    [Fact]
    public void Explain_BeyondThePartitionsLimit_KeepsTheRecordsWithoutTheirTexts()
    {
        PartitionQueue[] queues = [AddQueue(Subscription, dead: 200), AddQueue(new(8), dead: 200)];
        foreach (var queue in queues)
        {
            for (var offset = 0; offset < 200; offset++)
            {
                Apply(new ExplainChange(queue.Subscription, offset, offset + 1, $"{offset,4096}"));
            }
        }

        Assert.Equal(ExplainChange.PartitionBytesMax, queues.Sum(static queue => queue.Runs.DetailsBytes));
        Assert.Equal(400, queues.Sum(static queue => queue.Runs.Dead));
    }

    private PartitionQueue AddQueue(LogIndex subscription, int dead)
    {
        var queue = new PartitionQueue(subscription, next: dead, nextLetter: dead);
        queue.Runs.Add(Dead with { End = dead });
        _table.Add(queue);
        return queue;
    }

    private void Apply(params QueueChange[] changes) => _table.Apply(new(9), new(0, changes), default, []);
}
