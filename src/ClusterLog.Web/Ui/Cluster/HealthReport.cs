using ClusterLog.Client;
using ClusterLog.Web.Ui.Controls;

namespace ClusterLog.Web.Ui.Cluster;

/// <summary>Something that needs attention, and the page that tells more.</summary>
internal sealed record Problem(bool IsCritical, string Text, string Detail, string Href);

/// <summary>The cluster's problems, derived from broker summaries.</summary>
internal sealed record HealthReport(string Sentence, IReadOnlyList<Problem> Problems)
{
    public const double DiskFreeShareMin = 0.1;

    private const int ProblemsNamedMax = 3;
    private const string Brokers = "/brokers";
    private const string Partitions = "/partitions?show=unhealthy";

    /// <summary>A CSS class.</summary>
    public string Tone => Problems.Count == 0 ? "ok" : Problems.Any(static problem => problem.IsCritical) ? "bad" : "warn";

    public static HealthReport Of(ClusterStatus status) =>
        Summarize(status.Brokers.SelectMany(OfBroker).Concat(OfCluster(status)));

    public HealthReport With(IEnumerable<Problem> more) => Summarize(Problems.Concat(more));

    private static HealthReport Summarize(IEnumerable<Problem> all)
    {
        Problem[] problems = [.. all.OrderBy(static problem => !problem.IsCritical)];
        var named = problems.Take(ProblemsNamedMax).Select(static (problem, index) =>
            index == 0 ? problem.Text : char.ToLowerInvariant(problem.Text[0]) + problem.Text[1..]);
        var sentence = problems.Length == 0
            ? "The cluster is healthy: every broker is up and every partition is fully replicated."
            : string.Join("; ", named) + (problems.Length > ProblemsNamedMax ? $"; and {problems.Length - ProblemsNamedMax} more." : ".");
        return new(sentence, problems);
    }

    private static IEnumerable<Problem> OfBroker(BrokerStatus broker)
    {
        var name = $"Broker {broker.Id.Value}";
        if (!broker.IsReachable)
        {
            yield return new(true, $"{name} is down", broker.Error ?? "", Brokers);
        }
        else if (broker.IsReady == false || broker.Reasons.Count > 0)
        {
            yield return new(
                broker.LostPartitions > 0, $"{name} {(broker.IsReady == false ? "is not ready" : "has warnings")}", string.Join("; ", broker.Reasons), Brokers);
        }

        if (broker is { IsReachable: true, Summary: null })
        {
            yield return new(false, $"{name} runs an older version", "Charts and partition counts leave it out. Use `clusterlog cluster status`.", Brokers);
        }
        else if (broker.Summary is { } disk && disk.DiskFreeBytes < disk.DiskBytes * DiskFreeShareMin)
        {
            yield return new(false, $"{name} is low on disk space", $"{Format.Bytes(disk.DiskFreeBytes)} of {Format.Bytes(disk.DiskBytes)} is free.", Brokers);
        }
    }

    private static IEnumerable<Problem> OfCluster(ClusterStatus status)
    {
        var up = status.Brokers.Where(static broker => broker.IsReachable).ToArray();
        if (!up.Any(broker => broker.Id == status.ControllerId))
        {
            yield return new(true, "There is no controller", "Topics and accounts cannot change until a majority of brokers elects one.", Brokers);
        }

        // Counting leaders also finds the partitions whose replicas are all down.
        if (up.All(static broker => broker.Summary is not null)
            && up.Min(static broker => broker.Summary?.Partitions) - up.Sum(static broker => broker.Summary?.Leaders) is > 0 and { } leaderless)
        {
            yield return new(true, $"{Are(leaderless, "partition")} without a leader", "Reads and writes wait for a majority of the replicas.", Partitions);
        }

        if (up.Sum(static broker => broker.Summary?.Failed ?? 0) is > 0 and var failed)
        {
            yield return new(true, $"{Are(failed, "replica")} stopped", "A disk or its data has failed. See the broker's log.", Partitions);
        }

        if (up.Sum(static broker => broker.Summary?.UnderReplicated ?? 0) is > 0 and var behind)
        {
            yield return new(false, $"{Are(behind, "partition")} under-replicated", "A replica is down or catching up.", Partitions);
        }

        if (status.TopicsLackingReplicas is [_, ..] topics)
        {
            yield return new(false, $"{Are(topics.Count, "topic")} waiting for replicas on added brokers", string.Join(", ", topics.Take(10)), Brokers);
        }
    }

    private static string Are(long count, string noun) => Format.Count(count, noun) + (count == 1 ? " is" : " are");
}
