using System.Collections.Concurrent;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Paths;

/// <summary>
/// Finds out whether this broker is far away or has thin links, and tells the others. Each broker judges only itself,
/// so all agree on who is slow. It sends nothing while its links are short and keep up. Thread safe, with one round at
/// a time.
/// </summary>
/// <param name="links">The links to the connected peers.</param>
internal sealed class SlowLinkMonitor(
    int self,
    Func<MetadataSnapshot> metadata,
    IPeerRequests peers,
    Func<IEnumerable<MeasuredLink>> links,
    TimeProvider time,
    ILogger logger)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>One of them may lead to a thin broker. The other one then shows what this broker can do.</summary>
    private const int ProbedLinksMax = 2;

    private static readonly TimeSpan ReportLifetime = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(15);

    private readonly long _started = time.GetTimestamp();
    private readonly SlownessState _state = new();
    private readonly Dictionary<int, (long BytesPerSecond, long At)> _probed = [];

    // The last request of each broker, and of this one.
    private readonly ConcurrentDictionary<int, (LinkReport Report, long At)> _requests = [];
    private volatile LinkReport _own = new(0, 0, IsLimited: false, IsSlow: false);
    private volatile string? _reason;

    /// <summary>Whether this broker ever gives up its leaderships. It answers the others in any case.</summary>
    public bool GivesWay { get; set; } = true;

    /// <summary>The brokers that give up their leaderships.</summary>
    public HashSet<int> Slow => Senders(static report => report.IsSlow);

    /// <summary>Empty also outside the cluster's leader racks, where a broker is not meant to lead anyway.</summary>
    public IEnumerable<string> Warnings =>
        _reason is { } reason && new LeaderRacks(metadata().Brokers).Prefers(TopicConfig.Default, self)
            ? [$"broker {self} avoids leading, because {reason}"]
            : [];

    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        var snapshot = metadata();
        var counted = FindCounted(snapshot);
        if (snapshot.FeatureLevel < FeatureLevel.LeaderRacks)
        {
            return;
        }

        var wasSlow = _own.IsSlow;
        var askers = Senders(SlowLinkRule.MayBeThin);
        if (askers.Count > 0 || (GivesWay && SlowLinkRule.MayBeThin(Describe(counted))))
        {
            await ProbeAsync(counted, askers, cancellationToken);
        }

        var own = _own = Describe(counted);
        LinkReport[] others = [];
        if (GivesWay && (wasSlow || own.IsSlow || SlowLinkRule.IsSuspect(own)))
        {
            _requests[self] = (own, time.GetTimestamp());
            var answers = await Task.WhenAll(snapshot.Brokers.Keys.Where(broker => broker != self).Select(
                broker => LinkReport.Call.TryAskAsync(peers, new(broker), own, Interval, cancellationToken)));
            others = [.. answers.OfType<LinkReport>()];
        }

        _state.Note(SlowLinkRule.Judge(own, others, snapshot.Brokers.Count), time.GetElapsedTime(_started));
        Publish(_state.Current?.Reason);
    }

    public LinkReport Answer(ReplicaId peer, LinkReport request)
    {
        _requests[peer.Value] = (request, time.GetTimestamp());
        return _own;
    }

    /// <summary>With three racks, each replica is in another one, so a neighbor does not help a leader.</summary>
    private List<MeasuredLink> FindCounted(MetadataSnapshot snapshot)
    {
        var all = links();
        var rack = snapshot.Brokers.GetValueOrDefault(self)?.Rack;
        var racks = snapshot.Brokers.Values.Select(static broker => broker.Rack).Distinct().Count();
        if (racks < 3 || string.IsNullOrEmpty(rack))
        {
            return [.. all];
        }

        return [.. all.Where(link => snapshot.Brokers.GetValueOrDefault(link.Peer)?.Rack != rack)];
    }

    private HashSet<int> Senders(Func<LinkReport, bool> says) =>
    [
        .. _requests
            .Where(sent => time.GetElapsedTime(sent.Value.At) < ReportLifetime && says(sent.Value.Report))
            .Select(static sent => sent.Key),
    ];

    /// <summary>Measures one link at most, so that the round stays short.</summary>
    private async Task ProbeAsync(List<MeasuredLink> counted, HashSet<int> askers, CancellationToken cancellationToken)
    {
        var candidates = counted.OrderBy(link => askers.Contains(link.Peer)).ThenBy(static link => link.Peer)
            .Where(static link => !link.IsSaturated).Take(ProbedLinksMax);
        foreach (var link in candidates)
        {
            // The link to a thin broker needs its bandwidth, and says nothing about this one.
            if (askers.Contains(link.Peer) && !SlowLinkRule.MayBeThin(Describe(counted)))
            {
                return;
            }

            if (!_probed.TryGetValue(link.Peer, out var last) || time.GetElapsedTime(last.At) >= ProbeInterval)
            {
                var rate = await LinkProbe.MeasureAsync(peers, new(link.Peer), link.RoundTrip, time, cancellationToken);
                _probed[link.Peer] = (rate, time.GetTimestamp());
                return;
            }
        }
    }

    private LinkReport Describe(List<MeasuredLink> counted)
    {
        var nearest = counted.Select(static link => link.RoundTrip).Where(static trip => trip > TimeSpan.Zero)
            .DefaultIfEmpty().Min();

        // Full links may share one network interface, so they count together.
        var full = counted.FindAll(static link => link.IsSaturated);
        var rate = counted.Except(full).Select(RateOf).Append(full.Sum(static link => link.BytesPerSecond)).Max();

        // One full link may be the peer's fault. A thin broker leads nothing, so only probes show its limit.
        var isLimited = full.Count > 1 || _state.Current is { IsThin: true };
        return new((long)Math.Ceiling(nearest.TotalMicroseconds), rate, isLimited, IsSlow: _state.Current is not null);
    }

    private long RateOf(MeasuredLink link) =>
        _probed.TryGetValue(link.Peer, out var probed) && time.GetElapsedTime(probed.At) < 2 * ProbeInterval
            ? Math.Max(probed.BytesPerSecond, link.BytesPerSecond)
            : link.BytesPerSecond;

    private void Publish(string? reason)
    {
        if (reason is not null && _reason is null)
        {
            logger.LinksSlow(reason);
        }
        else if (reason is null && _reason is not null)
        {
            logger.LinksRecovered();
        }

        _reason = reason;
    }
}
