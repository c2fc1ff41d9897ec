using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Queues;

/// <content>Looking at records without taking them.</content>
internal sealed partial class PartitionQueue
{
    /// <summary>The runs of a state, in the order in which they come again.</summary>
    /// <param name="state">Of <see cref="WorkState.Ready"/> those are told that come again and are due.</param>
    /// <param name="now">In Unix milliseconds.</param>
    public IEnumerable<QueueRun> Peek(WorkState state, long now) => state switch
    {
        WorkState.Ready => Due(RunState.Leased, now).Concat(Due(RunState.Waiting, now)).OrderBy(static run => run.DueOrder),
        WorkState.Leased => Runs.InDueOrder(RunState.Leased).Concat(PeekPending()),
        WorkState.Waiting => Runs.InDueOrder(RunState.Waiting),
        WorkState.InFlight => Runs.InDueOrder(RunState.Leased).SkipWhile(run => run.At <= now).Concat(PeekPending()),
        WorkState.Retrying => Runs.InDueOrder(RunState.Waiting).SkipWhile(run => run.At <= now),
        WorkState.Parked => Runs.InOrder.Where(static run => run.State == RunState.Parked),
        _ => [],
    };

    private IEnumerable<QueueRun> PeekPending() =>
        from run in Pending?.Within(Pending.Start) ?? []
        from kept in Freed.KeptFrom(run.First, Freed.CountKept(run.First, run.End))
        select new QueueRun(kept.First, kept.End, RunState.Leased) { Deliveries = run.Deliveries };

    private IEnumerable<QueueRun> Due(RunState state, long now) => Runs.InDueOrder(state).TakeWhile(run => run.At <= now);
}
