namespace ClusterLog.Client.Diagnosis;

/// <summary>Finds a cluster's problems, for <c>clusterlog doctor</c> and the console.</summary>
internal static class Doctor
{
    /// <summary>Leaves a second of five for the start of the process and its output.</summary>
    public static readonly TimeSpan TimeoutDefault = TimeSpan.FromSeconds(4);

    public static readonly TimeSpan StalledAfterDefault = TimeSpan.FromMinutes(5);

    /// <summary>Asks the brokers once. Whatever has not answered by the timeout is a finding.</summary>
    /// <param name="stalledAfter">How old waiting work must be to count as a problem.</param>
    /// <exception cref="ClusterLogException">The login fails, or lacks Describe on the cluster.</exception>
    public static async Task<IReadOnlyList<Finding>> ExamineAsync(
        ClusterLogClient client, TimeSpan timeout, TimeSpan stalledAfter, CancellationToken cancellationToken)
    {
        try
        {
            var facts = await new FactCollector(client, timeout).CollectAsync(cancellationToken).ConfigureAwait(false);
            return Diagnose(facts, stalledAfter);
        }
        catch (ClusterLogException error) when (error.IsTransient)
        {
            return
            [
                new(Severity.Critical, "cluster-unreachable", Subject.Cluster, "No broker answers", error.Message)
                {
                    Advice = "Check the bootstrap addresses and network. Start stopped brokers, or raise --timeout.",
                    Command = "systemctl start clusterlog",
                },
            ];
        }
    }

    /// <summary>All findings, worst first.</summary>
    public static IReadOnlyList<Finding> Diagnose(ClusterFacts facts, TimeSpan stalledAfter) => Order(
    [
        .. BrokerRules.Check(facts.Status),
        .. PartitionRules.Check(facts.Status),
        .. TransactionRules.Check(facts.Transactions, stalledAfter),
        .. QueueRules.Check(facts, stalledAfter),
        .. GroupRules.Check(facts, stalledAfter),
        .. facts.Links.SelectMany(link => LinkRules.Check(link, stalledAfter)),
        .. ProductionRules.Check(facts),
        .. facts.Gaps.GroupBy(static gap => gap.IsDenied).Select(Describe),
    ]);

    /// <summary>The findings that follow from a polled status alone, worst first.</summary>
    public static IReadOnlyList<Finding> Diagnose(ClusterStatus status) =>
        Order([.. BrokerRules.Check(status), .. PartitionRules.Check(status)]);

    // Within a severity, the order of the rules puts causes before their effects. Both ends report a broken path, and
    // every replica a dispute, so repeats are dropped.
    private static Finding[] Order(Finding[] findings) =>
    [
        .. findings
            .DistinctBy(static finding => (finding.Summary, finding.Evidence))
            .OrderBy(static finding => finding.Severity),
    ];

    private static Finding Describe(IGrouping<bool, Gap> gaps)
    {
        var text = string.Join("; ", gaps.Select(static gap => gap.Text));
        if (gaps.Key)
        {
            return ProblemRules.NotPermitted(text);
        }

        var finding = ProblemRules.NotChecked(text);
        var needsTime = gaps.Any(static gap => !gap.IsUnsupported);
        return needsTime ? finding : finding with { Advice = "Upgrade those brokers.", Command = null };
    }
}
