using System.Net;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Diagnosis;

/// <summary>Finds what a cluster in production should have: backups, and enough brokers.</summary>
internal static class ProductionRules
{
    private const int BrokersMin = 3;

    public static IEnumerable<Finding> Check(ClusterFacts facts)
    {
        // A cluster that only its own machine can reach is for development, and needs neither.
        var brokers = facts.Status.Brokers;
        var isLocal = brokers.All(static broker => IsLoopback(broker.Address));
        if (facts.Backups is { } runs)
        {
            var findings = BackupRules.Check(runs, BackupRules.IsScheduled(facts.Status), facts.Now);
            foreach (var finding in findings.Where(finding => !isLocal || finding.Code != BackupRules.Missing))
            {
                yield return finding;
            }
        }

        // Without a controller, the list of brokers may be incomplete.
        if (!isLocal && brokers.Count < BrokersMin && facts.Status.ControllerId is not null)
        {
            const string Summary = "The cluster does not survive the loss of a broker";
            var evidence = $"it has {HumanFormat.Count(brokers.Count, "broker")}";
            yield return new(Severity.Notice, "too-few-brokers", Subject.Cluster, Summary, evidence)
            {
                Advice = $"In production, run at least {BrokersMin}.",
                Command = "clusterlog broker add --help",
            };
        }
    }

    private static bool IsLoopback(string address) =>
        address.StartsWith("localhost:", StringComparison.OrdinalIgnoreCase)
        || (IPEndPoint.TryParse(address, out var endPoint) && IPAddress.IsLoopback(endPoint.Address));
}
