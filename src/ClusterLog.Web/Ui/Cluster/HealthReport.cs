using ClusterLog.Client.Diagnosis;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Web.Ui.Controls;

namespace ClusterLog.Web.Ui.Cluster;

/// <summary>Presents the findings of the <see cref="Doctor"/>.</summary>
/// <param name="Findings">Worst first.</param>
internal sealed record HealthReport(IReadOnlyList<Finding> Findings)
{
    private const int NamedMax = 3;

    /// <summary>A CSS class.</summary>
    public string Tone => Problems is [var worst, ..] ? ToneOf(worst) : "ok";

    public string Sentence
    {
        get
        {
            var problems = Problems;
            if (problems.Length == 0)
            {
                return "The cluster is healthy: every broker is up and every partition is fully replicated.";
            }

            var named = problems.Take(NamedMax).Select(static (problem, index) =>
                index == 0 ? problem.Summary : char.ToLowerInvariant(problem.Summary[0]) + problem.Summary[1..]);
            var end = problems.Length > NamedMax ? $"; and {problems.Length - NamedMax} more." : ".";
            return string.Join("; ", named) + end;
        }
    }

    private Finding[] Problems => [.. Findings.Where(static finding => finding.Severity != Severity.Notice)];

    /// <summary>A CSS class.</summary>
    public static string ToneOf(Finding finding) => finding.Severity switch
    {
        Severity.Critical => "bad",
        Severity.Warning => "warn",
        _ => "",
    };

    /// <summary>The page that tells more.</summary>
    public static string PageOf(Finding finding)
    {
        var name = finding.Subject.Name;
        return (finding.Subject.Type, finding.Code) switch
        {
            (SubjectType.Queue, QueueRules.DeadLetters) => Links.DeadLetters(name),
            (SubjectType.Group, QueueRules.DeadLetters) => Links.DeadLetters(GroupLetters.SourceOf(name)),
            (SubjectType.Queue, _) => Links.Queue(name),
            (SubjectType.Group, _) => Links.Group(name),
            (SubjectType.Topic, _) => Links.Topic(name),
            (SubjectType.Link, _) => Links.Link(name),
            (SubjectType.Transaction, _) => "/transactions",
            (_, PartitionRules.Leaderless or PartitionRules.Stopped or PartitionRules.UnderReplicated) =>
                "/partitions?show=unhealthy",
            (_, BackupRules.Missing or BackupRules.Overdue or BackupRules.Failed) => "/backups",
            _ => "/brokers",
        };
    }
}
