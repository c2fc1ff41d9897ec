using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Wire;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.KafkaSources;

/// <summary>
/// Finds the group patterns that the link's user may not describe as a whole. Kafka leaves such groups out of its lists
/// without an error, so this asks for the offsets of a made-up group of each pattern. Thread safe.
/// </summary>
internal sealed class GroupVisibility(SourceContext context, BrokerDirectory brokers)
{
    private const string ProbeName = "clusterlog-link-probe";

    /// <summary>The source logs each denial.</summary>
    private static readonly TimeSpan ReuseTime = TimeSpan.FromMinutes(1);

    private volatile Probed? _last;

    public async Task<IReadOnlyList<LinkFinding>> CheckAsync(CancellationToken cancellationToken)
    {
        var time = context.Services.Time;
        if (_last is { } last && time.GetElapsedTime(last.At) < ReuseTime)
        {
            return last.Findings;
        }

        List<LinkFinding> findings = [];
        foreach (var pattern in context.Definition.Groups.Where(LinkFilter.IsPattern))
        {
            var group = pattern.Replace("*", ProbeName, StringComparison.Ordinal);
            if (await brokers.UseAnyAsync(channel => IsDeniedAsync(channel, group, cancellationToken)))
            {
                const string Message = "The link's user may not describe all of these groups. Those that the source "
                    + "hides lose their offsets in the move. Grant Describe on them, or narrow the link's groups.";
                findings.Add(new(FindingSeverity.Warning, "group", pattern, Message));
            }
        }

        _last = new(time.GetTimestamp(), findings);
        return findings;
    }

    // Any broker will do, because it authorizes before it checks that it is the coordinator.
    private static async Task<bool> IsDeniedAsync(BrokerChannel channel, string group, CancellationToken token)
    {
        var request = new OffsetFetchRequest(group, Topics: null, [new(group, null, -1, Topics: null)], false);
        var response = await channel.AskAsync<OffsetFetchResponse>(request, static one => one.ThrottleMs, token);
        return (response.Groups is [var only] ? only.Error : response.Error) == KafkaError.GroupAuthorizationFailed;
    }

    private sealed record Probed(long At, IReadOnlyList<LinkFinding> Findings);
}
