using System.Runtime.InteropServices;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Queues;

/// <summary>The entry that several works share: tells each of them what became of it.</summary>
/// <param name="queues">Those that the entry changes.</param>
/// <param name="works">Who waits for it.</param>
/// <param name="ends">For each work, how many changes there were once it had added its own.</param>
internal sealed class QueueProposal(PartitionQueues queues, QueueWork[] works, int[] ends) : Proposal
{
    protected override void OnCompleted()
    {
        // A replica answers each proposal right after it has applied its entry: these are the outcomes of this very one.
        var outcomes = CollectionsMarshal.AsSpan(queues.Outcomes);
        var start = 0;
        for (var i = 0; i < works.Length; i++)
        {
            works[i].Take(outcomes[start..ends[i]]);
            works[i].Complete();
            start = ends[i];
        }
    }

    protected override void OnFailed(ErrorCode code, string message)
    {
        foreach (var work in works)
        {
            work.Fail(code, message);
        }
    }
}
