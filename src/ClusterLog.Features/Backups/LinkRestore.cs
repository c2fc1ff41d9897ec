using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Push;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Features.Backups;

/// <summary>
/// The links' part of a <see cref="RestorePlan"/>. A whole restore brings them back paused, so that nothing contacts a
/// source before an operator decides to. A topic that is restored alone is no mirror.
/// </summary>
internal sealed class LinkRestore(RestorePlan plan)
{
    private IEnumerable<LinkInfo> Links => plan.IsWhole ? plan.Source.Links.Values : [];

    /// <summary>Refuses to add mirrors to a link that this restore did not create.</summary>
    public void RequireRoom(MetadataSnapshot target)
    {
        var hasBegun = plan.Created(target).Any();
        foreach (var link in Links)
        {
            if (target.Links.TryGetValue(link.Name, out var same)
                && (same.Id != link.Id || (same.LastChangeId != plan.Id && !hasBegun)))
            {
                throw new BrokerException(
                    ErrorCode.LinkAlreadyExists, $"Link '{link.Name}' exists, and the backup has it too. Delete it.");
            }
        }
    }

    /// <summary>The links that the target lacks. Their unpromoted mirrors follow with the topics.</summary>
    public IEnumerable<MetadataCommand> Pending(MetadataSnapshot target) =>
        from link in Links
        where !target.Links.ContainsKey(link.Name)
        let promoted = link.Mirrors.RemoveRange(link.Unpromoted.Select(static mirror => mirror.Topic))
        let isEnding = link.IsEnding && !link.Unpromoted.Any(static mirror => mirror.IsOpen)
        let paused = link with { IsPaused = true, IsEnding = isEnding, Mirrors = promoted, LastChangeId = plan.Id }
        select new CreateLinkCommand(LinkRules.WithFencing(paused, fencesSource: false));

    /// <summary>Creates a topic, as a mirror if it is to be one. A promotion that still waits is cancelled.</summary>
    public MetadataCommand Recreate(CreateTopicCommand topic)
    {
        if (!plan.IsWhole || !plan.Source.Links.TryGetValue(topic.Config.MirrorLink, out var link))
        {
            var demotion = plan.IsWhole ? topic.Config.Demotion : "";
            return topic with { Config = topic.Config with { MirrorLink = "", Demotion = demotion } };
        }

        var mirror = link.Mirrors[topic.Name];
        mirror = mirror.State switch
        {
            // The backup read the records after this state, so they may include those of producers.
            MirrorState.Fencing => mirror with { IsFailover = true },
            MirrorState.Promoting => mirror with { State = MirrorState.Copying },
            _ => mirror,
        };
        return new CreateMirrorCommand(link.Id, mirror, topic);
    }

    /// <summary>What the operator needs to know or do after the restore.</summary>
    /// <param name="allowedSources">The value of <c>Links.AllowedSources</c> on this broker.</param>
    public IEnumerable<string> Describe(string allowedSources) => plan.IsWhole
        ? Links.SelectMany(link => Describe(link, DestinationList.ParseSources(allowedSources)))
        : plan.Topics.Where(static topic => topic.Config.IsMirror).Select(topic =>
            $"Topic '{plan.NewName}' is an ordinary topic: link '{topic.Config.MirrorLink}' is restored only with the "
            + "whole cluster.");

    private static IEnumerable<string> Describe(LinkInfo link, DestinationList? allowed)
    {
        if (link.Definition.FencesSource)
        {
            yield return $"Link '{link.Name}' no longer fences its source, so that a trial restore is harmless. "
                + "Turn that on again with 'clusterlog link alter --fence-source'.";
        }

        var mirrors = link.Unpromoted.Where(static mirror => mirror.IsOpen).ToList();
        if (link.IsEnding && mirrors.Count == 0)
        {
            yield break;
        }

        var count = HumanFormat.Count(mirrors.Count, "read-only mirror topic");
        yield return $"Link '{link.Name}' is paused, with {count}. "
            + "Run 'clusterlog link resume' to continue copying, or 'clusterlog link failover' to admit producers.";
        if (mirrors.Exists(static mirror => mirror.State == MirrorState.Promoting))
        {
            yield return $"The promotion that link '{link.Name}' had begun is not continued. Run it again.";
        }

        var refused = LinkAddresses.Of(link.Definition).Where(one => allowed?.MayAllow(one.Host, one.Port) != true);
        foreach (var (host, port) in refused.Take(1))
        {
            yield return $"Link '{link.Name}' copies from {LinkAddresses.Format(host, port)}, which is not in this "
                + "cluster's Links.AllowedSources. Add it there before you resume the link.";
        }
    }
}
