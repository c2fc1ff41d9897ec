using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using static ClusterLog.Broker.State.Metadata.Applied;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Applies the commands that create and alter links. Pure.</summary>
internal static class LinkRules
{
    public static LinkInfo? Find(MetadataSnapshot snapshot, long id) =>
        snapshot.Links.Values.FirstOrDefault(link => link.Id == id);

    /// <summary>The id of the cluster that a mirror copies; empty for other topics.</summary>
    public static string SourceClusterOf(MetadataSnapshot snapshot, TopicInfo topic) =>
        snapshot.Links.GetValueOrDefault(topic.Config.MirrorLink)?.SourceClusterId ?? "";

    public static MetadataSnapshot With(MetadataSnapshot before, LinkInfo link) =>
        before with { Links = before.Links.SetItem(link.Name, link) };

    public static Applied Create(MetadataSnapshot before, LinkInfo link)
    {
        if ((before.Links.GetValueOrDefault(link.Name) ?? Find(before, link.Id)) is { } existing)
        {
            return existing.Id == link.Id && existing.Name == link.Name
                ? Done(before)
                : Refuse(before, ErrorCode.LinkAlreadyExists, $"Link '{existing.Name}' already exists.");
        }

        return before.Links.Count >= LinkLimits.LinksMax
            ? Refuse(before, ErrorCode.InvalidArgument, $"A cluster can have at most {LinkLimits.LinksMax} links.")
            : WithinSizeLimit(before, link);
    }

    public static Applied Alter(MetadataSnapshot before, LinkInfo link, AlterLinkCommand command)
    {
        if (link.LastChangeId == command.ChangeId)
        {
            return Done(before);
        }

        if (command.NextRevision != 0 && command.NextRevision != link.Revision + 1)
        {
            return Refuse(before, ErrorCode.InvalidLinkState, $"Link '{link.Name}' was altered after it was read.");
        }

        var definition = command.Definition;
        var secrets = LinkCredentials.Merge(link, definition, command.Secrets);
        var problem = definition.Name != link.Name || definition.Protocol != link.Definition.Protocol
            ? "its name and protocol are fixed"
            : LinkCredentials.FindMissing(definition, secrets) is { } missing
            ? $"give {missing} again. A stored secret is not used with other addresses, users or weaker protection"
            : null;
        if (problem is not null)
        {
            return Refuse(before, ErrorCode.InvalidArgument, $"Link '{link.Name}' cannot be altered: {problem}.");
        }

        var altered = link with
        {
            Definition = definition,
            Secrets = secrets,
            Revision = link.Revision + 1,
            LastChangeId = command.ChangeId,
        };
        return WithinSizeLimit(before, WithFencing(altered, definition.FencesSource));
    }

    /// <summary>
    /// Turning it off cancels the demotions that wait. Turning it on covers earlier promotions only if the whole link
    /// is promoted, because a single topic's failover may have been a drill.
    /// </summary>
    public static LinkInfo WithFencing(LinkInfo link, bool fencesSource)
    {
        link = link with { Definition = link.Definition with { FencesSource = fencesSource } };
        if (!fencesSource)
        {
            var waiting = link.Mirrors.Values.Where(static one => one.AwaitsDemotion);
            return link.With(waiting.Select(static one => one with { SourceDemotion = SourceDemotion.None }));
        }

        if (link.AddsTopics)
        {
            return link;
        }

        return link.With(
            from mirror in link.Mirrors.Values
            where mirror.State == MirrorState.Promoted && mirror.SourceDemotion == SourceDemotion.None
            select mirror with { SourceDemotion = SourceDemotion.Pending });
    }

    /// <summary>A link that has no mirrors left may start over with another cluster.</summary>
    public static Applied RecordSource(MetadataSnapshot before, LinkInfo link, string clusterId) =>
        link.SourceClusterId.Length == 0 || link.SourceClusterId == clusterId || !link.Unpromoted.Any()
            ? Done(With(before, link with { SourceClusterId = clusterId }))
            : Refuse(
                before,
                ErrorCode.InvalidLinkState,
                $"Link '{link.Name}' copies from cluster {link.SourceClusterId}, but reached cluster {clusterId}.");

    private static Applied WithinSizeLimit(MetadataSnapshot before, LinkInfo link)
    {
        var after = With(before, link);
        var size = after.Links.Values.Sum(static one => SizeOf(one.Definition));
        return size <= LinkLimits.DefinitionCharsMax
            ? Done(after)
            : Refuse(
                before,
                ErrorCode.InvalidArgument,
                $"The definitions of all links would have {size} characters; the limit is "
                + $"{LinkLimits.DefinitionCharsMax}. Use patterns instead of names, and fewer CA certificates.");
    }

    private static long SizeOf(LinkDefinition link) =>
        link.Bootstrap.Concat(link.Topics).Concat(link.ExcludedTopics).Concat(link.Groups).Concat(link.ExcludedGroups)
            .Concat([link.CaCertificates, link.ClientCertificate, link.User, link.RegistryUrl, link.RegistryUser])
            .Concat([link.TokenUrl, link.TokenScope, link.SaslExtensions])
            .Sum(static text => (long)text.Length);
}
