using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>
/// A linearizable read of the metadata in one round trip, on a follower that forms a majority with the controller. A
/// forwarded Raft read takes two, because the controller first asks its followers. Thread safe.
/// </summary>
/// <remarks>
/// If both are still in the controller's term after the read began, no later leader was elected before that. So the
/// controller's log has every entry that was committed by then.
/// </remarks>
internal sealed class FollowerRead(IMetadataGroup metadata, IPeerRequests peers, IShards shards, TimeProvider time)
{
    private const int VotersMax = 3;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>True once this broker has applied what was committed before the call. False proves nothing.</summary>
    public async Task<bool> TryCatchUpAsync()
    {
        try
        {
            return !metadata.IsLeader && await CatchUpAsync();
        }
        catch (OperationCanceledException)
        {
            // The entries did not arrive in time, or the broker is stopping.
            return false;
        }
    }

    private async Task<bool> CatchUpAsync()
    {
        if (await FindMajorityAsync() is not { } before)
        {
            return false;
        }

        var controller = new ReplicaId(before.Leader.Value);
        var answer = await QuorumQuestion.Call.TryAskAsync(peers, controller, new(), Timeout, CancellationToken.None);
        if (answer is not { Members.Count: > 0 } || answer.Term != (long)before.Term.Value)
        {
            return false;
        }

        // Not its commit index, which lags in a new leader.
        var last = new LogIndex((ulong)answer.Members[0].LastIndex);
        if (last <= before.Applied)
        {
            return true;
        }

        using var timeout = new CancellationTokenSource(Timeout, time);
        await metadata.WaitForVersionAsync(last, timeout.Token);

        // The new entries may have changed the voters, so that the two were no majority for the controller.
        return await FindMajorityAsync() is { } after
            && after.Term == before.Term
            && after.ConfigurationIndex == before.ConfigurationIndex;
    }

    /// <summary>Null unless this replica and its leader are a majority of a committed configuration.</summary>
    private Task<Majority?> FindMajorityAsync() => shards.AskAsync<Majority?>(GroupId.Metadata, static shard =>
    {
        if (shard.Find(GroupId.Metadata) is not { Leader.IsNone: false, Leads: false } replica)
        {
            return null;
        }

        var configuration = replica.Configuration;
        var isMajority = !configuration.IsJoint
            && configuration.Voters.Length <= VotersMax
            && configuration.IsVoter(replica.Identity)
            && configuration.IsVoter(replica.Leader);
        if (!isMajority || replica.ConfigurationIndex > replica.Applied)
        {
            return null;
        }

        return new(replica.Leader, replica.Term, replica.ConfigurationIndex, replica.Applied);
    });

    private sealed record Majority(ReplicaId Leader, Term Term, LogIndex ConfigurationIndex, LogIndex Applied);
}
