using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Diagnosis;

/// <summary>Finds brokers that are down, unready or short of disk space, and passes on what they report.</summary>
internal static class BrokerRules
{
    public const double DiskFreeShareMin = 0.1;

    public static IEnumerable<Finding> Check(ClusterStatus status) => status.Brokers.SelectMany(Check);

    private static IEnumerable<Finding> Check(BrokerStatus broker)
    {
        var (subject, name) = (Subject.Of(broker), $"Broker {broker.Id}");
        if (!broker.IsReachable)
        {
            yield return DescribeSilence(broker);
            yield break;
        }

        List<HealthProblem> others = [];
        foreach (var problem in ListProblems(broker))
        {
            if (ProblemRules.Explain(broker, problem) is { } finding)
            {
                yield return finding;
            }
            else
            {
                others.Add(problem);
            }
        }

        if (Summarize(broker, others) is { } rest)
        {
            yield return rest;
        }

        if (broker.Summary is not { } disk)
        {
            var summary = $"{name} runs an older version";
            yield return new(Severity.Warning, "broker-old", subject, summary, "the partition counts leave it out")
            {
                Advice = "Upgrade it. Until then, check its partitions yourself.",
                Command = "clusterlog cluster status",
            };
        }
        else if (disk.DiskFreeBytes < disk.DiskBytes * DiskFreeShareMin
            && broker.Problems.All(static problem => problem.Kind != ProblemKind.DiskFull))
        {
            var free = $"{HumanFormat.Bytes(disk.DiskFreeBytes)} of {HumanFormat.Bytes(disk.DiskBytes)} is free";
            yield return new(Severity.Warning, "disk-low", subject, $"{name} is low on disk space", free)
            {
                Advice = ProblemRules.FreeSpaceAdvice,
                Command = ProblemRules.FreeSpaceCommand,
            };
        }
    }

    private static Finding DescribeSilence(BrokerStatus broker)
    {
        var (subject, name) = (Subject.Of(broker), $"Broker {broker.Id}");
        var error = broker.Error ?? "";
        if (!error.Contains(broker.Address, StringComparison.Ordinal))
        {
            error = $"{broker.Address}: {error}";
        }

        if (broker.HasPeers)
        {
            return new(Severity.Warning, "broker-silent", subject, $"{name} runs, but does not answer", error)
            {
                Advice = "Other brokers reach it, so it is overloaded or cut off from here. It was not checked.",
                Command = ProblemRules.SlowCommand,
            };
        }

        return new(Severity.Critical, "broker-down", subject, $"{name} is down", error)
        {
            // A restart also starts a stopped broker, while a start would leave a frozen one as it is.
            Advice = "Read its last log line. Unless it is still starting, restart it on its machine.",
            Command = ProblemRules.RestartCommand,
        };
    }

    private static IEnumerable<HealthProblem> ListProblems(BrokerStatus broker)
    {
        // An older broker sends its reasons without their kinds.
        var problems = broker.Problems.Count > 0
            ? broker.Problems
            : broker.Reasons.Select(static reason => new HealthProblem("", reason));
        return problems.Concat(broker.Details?.Problems ?? []);
    }

    /// <summary>Makes one finding of the problems that have no rule of their own.</summary>
    private static Finding? Summarize(BrokerStatus broker, List<HealthProblem> problems)
    {
        var isReady = broker.IsReady != false;
        if (isReady)
        {
            // Readiness has a grace period, within which these are only an election or a new topic.
            problems.RemoveAll(static problem => problem.Kind is ProblemKind.NotReady or ProblemKind.CatchingUp);
        }

        if (problems.Count == 0)
        {
            return null;
        }

        var (subject, name) = (Subject.Of(broker), $"Broker {broker.Id}");
        var evidence = string.Join("; ", problems.Select(static problem => problem.Text));
        if (problems.TrueForAll(static problem => problem.Kind == ProblemKind.CatchingUp))
        {
            return new(Severity.Warning, ProblemKind.CatchingUp, subject, $"{name} is catching up", evidence)
            {
                Advice = "Wait, and stop no other broker. If it does not gain, check its disk and network, or raise "
                    + "Replication.CatchUpBytesPerSecondMax.",
            };
        }

        var code = isReady ? "broker-warning" : ProblemKind.NotReady;
        return new(Severity.Warning, code, subject, isReady ? $"{name} has warnings" : $"{name} is not ready", evidence)
        {
            Advice = "Mend the findings above first. If this one stays, read the broker's log.",
        };
    }
}
