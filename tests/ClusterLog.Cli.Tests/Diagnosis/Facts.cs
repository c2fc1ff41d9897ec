using ClusterLog.Client;
using ClusterLog.Client.Diagnosis;
using ClusterLog.Client.Managing;

namespace ClusterLog.Cli.Tests.Diagnosis;

/// <summary>The facts of a healthy cluster, for tests to spoil.</summary>
internal static class Facts
{
    public static readonly DateTimeOffset Now = new(2026, 1, 31, 12, 0, 0, TimeSpan.Zero);

    /// <summary>A broker that leads two of six partitions.</summary>
    public static readonly BrokerTotals Totals = new(1, 6, 6, 2, 0, 0, 0, 500, 1000, 0, 0, 0, 0, [], []);

    public static ClusterFacts Healthy => WithFirst(Broker(1));

    public static BrokerStatus Broker(int id) => new(new(id), $"127.0.0.1:940{id}", "", "", true, "1", default, null)
    {
        IsReady = true,
        Summary = Totals,
        Details = new([], [], []),
    };

    /// <summary>Three brokers, of which the second is the controller.</summary>
    public static ClusterFacts WithFirst(BrokerStatus first, params GroupStatus[] unhealthy) =>
        new(new("test", new(2), [first, Broker(2), Broker(3)], unhealthy), Now) { Backups = [] };

    public static IReadOnlyList<Finding> Diagnose(this ClusterFacts facts) =>
        Doctor.Diagnose(facts, Doctor.StalledAfterDefault);

    /// <summary>The findings' codes, in their order.</summary>
    public static string Codes(this ClusterFacts facts) =>
        string.Join(' ', facts.Diagnose().Select(static finding => finding.Code));
}
