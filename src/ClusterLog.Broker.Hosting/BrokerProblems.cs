using ClusterLog.Broker.Hosting.Tls;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Hosting;

/// <summary>Collects the problems that a broker's parts have found, for its health checks and its status.</summary>
internal sealed class BrokerProblems(BrokerParts parts)
{
    public IEnumerable<HealthProblem> Find()
    {
        List<HealthProblem> problems = [.. parts.Checks.FindProblems()];
        Add(ProblemKind.DeletedQueueStuck, parts.Clients.RetiredQueues.Warnings);
        Add(ProblemKind.LeaderRacks, parts.Balancer.Warnings);
        problems.AddRange(parts.Moves.Findings?.Problems ?? []);
        if (parts.Clocks.Problem is { } clock)
        {
            problems.Add(new(ProblemKind.ClockWrong, clock));
        }

        return problems;

        void Add(string kind, IEnumerable<string> texts) =>
            problems.AddRange(texts.Select(text => new HealthProblem(kind, text)));
    }

    public IEnumerable<HealthProblem> FindInTls()
    {
        if (parts.Certificates is not { } store)
        {
            return [];
        }

        return CertificateProblems.Of(store.GetExpiries(), store.ReloadError, parts.Time.GetUtcNow());
    }
}
