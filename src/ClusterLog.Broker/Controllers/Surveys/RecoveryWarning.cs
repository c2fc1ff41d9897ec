using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>A recovery removes the lost brokers' replicas, so nothing else shows that copies are missing.</summary>
internal static class RecoveryWarning
{
    public static IEnumerable<string> Of(MetadataSnapshot snapshot)
    {
        var lacking = snapshot.Recoveries.IsEmpty
            ? 0
            : snapshot.Topics.Values.Count(topic => topic.ReplicaCount > snapshot.Brokers.Count);
        if (lacking > 0)
        {
            yield return $"the recovery left too few copies of {HumanFormat.Count(lacking, "topic")}: add brokers";
        }
    }
}
