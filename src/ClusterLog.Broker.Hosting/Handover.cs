using ClusterLog.Broker.Controllers.Balancing;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Hosting;

/// <summary>Gives away every group that this broker leads and another could, before it stops.</summary>
internal static class Handover
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// Asks again until nothing is left to give, none could be given for so long, or the time is up; answers how many
    /// groups are left. Nobody takes them where the other brokers are stopping too.
    /// </summary>
    /// <param name="plan">Who is to lead what from now on, as far as they keep up.</param>
    public static async Task<int> RunAsync(
        ShardSet shards, LeaderPlan plan, TimeSpan patience, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        var progressed = started;
        var least = int.MaxValue;
        List<Replica>[] led = [.. Enumerable.Range(0, shards.Count).Select(static _ => new List<Replica>())];
        while (true)
        {
            // Who keeps up takes over at once. Should nobody for a good while, a leader that is behind is better than none.
            var anyone = time.GetElapsedTime(progressed) >= patience / 3;
            var left = (await shards.AskAllAsync(shard => Advance(shard, led[shard.Id], plan, anyone))).Sum();
            if (left < least)
            {
                (least, progressed) = (left, time.GetTimestamp());
            }

            if (left == 0 || time.GetElapsedTime(progressed) >= patience || time.GetElapsedTime(started) >= timeout)
            {
                return left;
            }

            await Task.Delay(Interval, time, cancellationToken);
        }
    }

    /// <summary>Starts transfers, up to the shard's limit in flight. Returns how many groups are left.</summary>
    /// <param name="left">The groups that the shard led at the last call.</param>
    private static int Advance(Shard shard, List<Replica> left, LeaderPlan plan, bool anyone)
    {
        shard.IsHandingOver = true;
        var transfersMax = shard.Services.Pacing.ElectionsMax;

        // A look at every replica takes longer than a transfer, so thousands of leaders are worked off from a list.
        left.RemoveAll(static replica => !replica.Leads);
        if (left.Count < transfersMax)
        {
            left.Clear();
            left.AddRange(shard.Replicas.Where(static replica => replica.Leads));
        }

        var room = transfersMax - left.Count(static replica => replica.IsBeingHandedOver);
        var stuck = 0;
        foreach (var replica in left.Where(static replica => !replica.IsBeingHandedOver).TakeWhile(_ => room > 0))
        {
            var wanted = plan.LeaderOf(replica.Group).Leader;
            Shard.Guard(replica, (wanted, anyone), static (leader, to) => leader.HandOver(to.anyone, to.wanted));

            // A group whose followers are behind takes no room from the others.
            room -= replica.IsBeingHandedOver ? 1 : 0;
            stuck += replica.IsBeingHandedOver || replica.CanBeHandedOver ? 0 : 1;
        }

        return left.Count - stuck;
    }
}
