using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Native;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Links.Demotions;

/// <summary>What a link's description and check say about fencing its source.</summary>
internal static class DemotionReport
{
    private const string Needs = "The link's user needs Alter on each topic there, and the source feature level 32.";

    /// <summary>Adds the state of the demotions, and the source's ids, which a failback needs.</summary>
    public static LinkDescription AddTo(LinkDescription description, LinkInfo link)
    {
        var mirrors = description.Mirrors.Select(mirror => mirror with
        {
            SourceTopicId = link.Mirrors[mirror.Topic].SourceTopicId,
            SourceDemotion = link.Mirrors[mirror.Topic].SourceDemotion,
        });
        var findings = link.Mirrors.Values
            .GroupBy(static mirror => mirror.SourceDemotion, static mirror => mirror.Topic)
            .Select(static topics => Describe(topics.Key, Summarize([.. topics])));
        return description with
        {
            SourceClusterId = link.SourceClusterId,
            Mirrors = [.. mirrors],
            Findings = [.. description.Findings, .. findings.OfType<LinkFinding>()],
        };
    }

    /// <summary>Warns of the topics that the link would not be allowed to demote.</summary>
    public static async Task CheckAsync(
        LinkDefinition link,
        ILinkSource source,
        SourceCluster cluster,
        ICollection<LinkFinding> findings,
        CancellationToken cancellationToken)
    {
        if (!link.FencesSource || source is not NativeSource native)
        {
            return;
        }

        var request = new DescribeSourceRequest([], [.. cluster.Topics.Select(static one => one.Name)], [], false);
        var (described, _) = await native.Brokers.DescribeAsync(request, cancellationToken);
        string[] refused = [.. described.Topics.Where(static one => !one.MayDemote).Select(static one => one.Name)];
        if (refused.Length > 0)
        {
            findings.Add(Warn($"The link cannot demote {Summarize(refused)} at the source. {Needs}"));
        }
    }

    private static LinkFinding? Describe(SourceDemotion state, string topics) => state switch
    {
        SourceDemotion.Pending =>
            Warn($"The source has not demoted {topics} yet, and may still accept writes. The link keeps trying."),
        SourceDemotion.Refused => Warn($"The source refuses to demote {topics}, and still accepts writes. {Needs}"),
        SourceDemotion.Done => new(FindingSeverity.Info, "source", "", $"The source has demoted {topics}."),
        SourceDemotion.Spared => new(
            FindingSeverity.Info,
            "source",
            "",
            $"The link did not demote {topics}, which the source has deleted, re-created or made a mirror."),
        _ => null,
    };

    private static LinkFinding Warn(string message) => new(FindingSeverity.Warning, "source", "", message);

    private static string Summarize(string[] topics) => topics.Length == 1
        ? $"topic '{topics[0]}'"
        : $"'{topics[0]}' and {HumanFormat.Count(topics.Length - 1, "other topic")}";
}
