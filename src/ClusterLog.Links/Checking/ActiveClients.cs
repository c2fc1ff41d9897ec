using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Links.Checking;

/// <summary>Names the clients of each topic at the source. They are a problem once the link has left it.</summary>
internal sealed class ActiveClients(ILinkSource source, CheckScope scope)
{
    public async Task CheckAsync(ICollection<LinkFinding> findings, CancellationToken cancellationToken)
    {
        // A group must move with its topic, even if the link does not copy its offsets.
        HashSet<string> topics = [.. scope.Open, .. scope.Closed.Select(static topic => topic.Name)];
        var members = await source.ReadMembersAsync(new(["*"], []), topics, findings, cancellationToken);
        var groups =
            from member in members
            from topic in member.Topics
            group member by (Topic: topic, member.Group);
        foreach (var group in groups)
        {
            var first = group.First();
            var count = HumanFormat.Count(group.Count(), "member");
            var example = $"'{first.ClientName}' at {first.Host.TrimStart('/')}";
            Report(new(group.Key.Topic, $"group '{first.Group}' with {count}, including {example}"));
        }

        foreach (var client in (await source.ReadClientsAsync(scope.Open, findings, cancellationToken)).Distinct())
        {
            Report(client);
        }

        void Report(SourceClient client)
        {
            if (scope.Open.Contains(client.Topic))
            {
                var message = $"At the source, this topic is used by {client.Description}.";
                findings.Add(new(FindingSeverity.Info, "client", client.Topic, message));
            }
            else if (topics.Contains(client.Topic))
            {
                var message = $"At the source, this topic is still used by {client.Description}. Move it here.";
                findings.Add(new(FindingSeverity.Warning, "client", client.Topic, message));
            }
        }
    }
}
