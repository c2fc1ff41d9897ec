using ClusterLog.Testing;

namespace ClusterLog.Server.Tests.Docs;

/// <summary>docs/reference/metrics.md.</summary>
internal static class MetricsDocument
{
    private const string Type = "# TYPE clusterlog_";

    private static readonly string[] Lines = File.ReadAllLines(Path.Combine(RepositoryRoot.Path, "docs/reference/metrics.md"));

    /// <summary>Holds what a broker has served against the document; the runtime's metrics are not ours to describe.</summary>
    /// <param name="scraped">The text of a scrape.</param>
    public static void AssertHasAllOf(string scraped)
    {
        var served = scraped.Split('\n').Where(static line => line.StartsWith(Type, StringComparison.Ordinal))
            .Select(static line => line.Split(' ')[2])
            .ToList();

        Assert.True(served.Count > 50, $"Only {served.Count} metrics were served.");
        Assert.All(served, static name => Assert.Contains(Lines, line => line.Contains($"`{name}`", StringComparison.Ordinal)));
    }
}
