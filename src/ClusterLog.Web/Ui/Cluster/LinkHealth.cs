using ClusterLog.Client;
using ClusterLog.Web.Mirroring;
using ClusterLog.Web.Ui.Controls;
using ClusterLog.Web.Ui.Mirroring;

namespace ClusterLog.Web.Ui.Cluster;

/// <summary>The problems of links, for the overview.</summary>
internal static class LinkHealth
{
    private const int TopicsNamedMax = 10;

    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Null if the links cannot be read now. The brokers' status then shows why.</summary>
    public static async Task<Problem[]?> ReadAsync(
        ClusterLogClient client, TimeProvider time, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(ReadTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var links = await client.Admin.Links.ListAsync(either.Token);
            return [.. links.SelectMany(static link => ProblemsOf(new(link)))];
        }
        catch (Exception error) when (error is ClusterLogException or OperationCanceledException)
        {
            return null;
        }
    }

    public static IEnumerable<Problem> ProblemsOf(LinkStatus link)
    {
        var page = Links.Link(link.Name);
        if (link.State == LinkState.Failing)
        {
            yield return new(false, $"Link {link.Name} cannot read its source", link.Error ?? "", page);
        }

        if (LinkText.StoppedTopics(link) is [_, ..] stopped)
        {
            var text = $"Link {link.Name} has stopped copying {Format.Count(stopped.Length, "topic")}";
            yield return new(false, text, LinkText.Summarize(stopped, TopicsNamedMax), page);
        }
    }
}
