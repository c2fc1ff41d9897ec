using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services;

internal static class LocalLeaderCalls
{
    /// <summary>Runs on a partition that this broker leads. Otherwise it fails, and names the leader.</summary>
    public static async Task<TResult> AskLeaderAsync<TMachine, TResult>(
        this ClientServices services,
        PartitionInfo partition,
        Func<TMachine, TResult> read,
        Action<TMachine, Proposal>? propose = null)
    {
        try
        {
            return await new LeaderWork<TMachine, TResult>(partition.Group, read, propose)
                .PostAsync(services.Shards, services.Time.GetMilliseconds() + services.CommitTimeout(0));
        }
        catch (BrokerException error) when (error.Code == ErrorCode.NotLeader)
        {
            var known = services.Leaders.LeaderOf(partition.Group);
            var replicas = string.Join(", ", partition.Replicas.Select(static replica => $"broker {replica.Value}"));
            var message = $"{LeaderText.Describe($"{partition}", known.Leader, known.Term)} Replicas: {replicas}.";
            throw new BrokerException(error.Code, message) { Leader = known };
        }
    }
}
