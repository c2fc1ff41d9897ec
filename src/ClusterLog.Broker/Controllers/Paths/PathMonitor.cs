using System.Collections.Concurrent;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Paths;

/// <summary>
/// Tells a broken path from a broker that is down: a third broker is still connected to the far end. It sends nothing
/// while all is well. Thread safe, with one round at a time.
/// </summary>
/// <param name="closedPorts">The peers whose client address this broker cannot reach.</param>
internal sealed class PathMonitor(
    int self,
    Func<MetadataSnapshot> metadata,
    IPeerRequests peers,
    Func<IEnumerable<int>> closedPorts,
    TimeProvider time,
    ILogger logger)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Longer than a restarted broker takes between its first connection and its last.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    /// <summary>From the first sign of a cut until its leaders should have moved.</summary>
    private static readonly TimeSpan DivertTimeMax = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan ReportLifetime = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<int, (PathReport Report, long At)> _reports = [];
    private volatile Dictionary<int, long> _cutSince = [];
    private volatile BrokenPath[] _passedOn = [];
    private volatile BrokenPath[] _broken = [];

    /// <summary>All broken paths of the cluster that this broker knows of.</summary>
    public IReadOnlyList<BrokenPath> Broken => _broken;

    /// <summary>Whether a path from here has only just broken, so that its leaders are about to move.</summary>
    public bool IsDiverting => _cutSince.Values.Any(since => time.GetElapsedTime(since) < DivertTimeMax);

    /// <summary>The broken paths that begin or end here, in words.</summary>
    public IEnumerable<string> Warnings =>
        _broken.Where(path => path.From == self || path.To == self).Select(static path => $"{path}").Distinct();

    /// <summary>Whether a peer is running, although the path from here to it is broken.</summary>
    public bool IsBeyondCut(int peer) => _broken.Contains(new(self, peer, IsClientPort: false));

    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        var others = metadata().Brokers.Values.Where(one => one.BrokerId != self).ToLookup(IsConnected);
        if (others[false].Any() || _broken.Length > 0)
        {
            var request = Describe();
            var asked = others[true].Where(static one => one.AnswersChecks);
            await Task.WhenAll(asked.Select(one => ExchangeAsync(one.BrokerId, request, cancellationToken)));
        }

        Update([.. others[false].Select(static one => one.BrokerId)]);
    }

    public PathReport Answer(ReplicaId peer, PathReport request)
    {
        Note(peer.Value, request);
        return Describe();
    }

    private void Update(int[] missing)
    {
        var reports = _reports
            .Where(one => time.GetElapsedTime(one.Value.At) < ReportLifetime && peers.IsConnected(new(one.Key)))
            .ToDictionary(static one => one.Key, static one => one.Value.Report);
        _cutSince = missing.Where(peer => reports.Values.Any(report => report.Connected.Contains(peer)))
            .ToDictionary(static peer => peer, peer => _cutSince.GetValueOrDefault(peer, time.GetTimestamp()));
        var own = _cutSince.Where(cut => time.GetElapsedTime(cut.Value) >= Grace)
            .Select(cut => new BrokenPath(self, cut.Key, IsClientPort: false))
            .Concat(closedPorts().Except(missing).Select(peer => new BrokenPath(self, peer, IsClientPort: true)))
            .ToList();
        LogChanges(own);

        // A finding travels two hops at most. Otherwise two brokers would keep telling it to each other.
        _passedOn = [.. own, .. reports.SelectMany(static one => one.Value.Broken.Where(path => path.From == one.Key))];
        var heard = reports.Values.SelectMany(static report => report.Broken).Where(path => path.From != self);
        _broken = [.. own.Union(heard).OrderBy(static path => (path.From, path.To))];
    }

    private void LogChanges(List<BrokenPath> own)
    {
        var before = Array.FindAll(_broken, path => path.From == self);
        foreach (var path in own.Except(before))
        {
            logger.PathBroken(path);
        }

        foreach (var path in before.Except(own).Where(path => peers.IsConnected(new(path.To))))
        {
            logger.PathRestored(path.To);
        }
    }

    private bool IsConnected(BrokerInfo broker) => peers.IsConnected(new ReplicaId(broker.BrokerId));

    private PathReport Describe() =>
        new([.. metadata().Brokers.Values.Where(IsConnected).Select(static one => one.BrokerId)], _passedOn);

    private async Task ExchangeAsync(int peer, PathReport request, CancellationToken cancellationToken) =>
        Note(peer, await PathReport.Call.TryAskAsync(peers, new(peer), request, Interval, cancellationToken));

    private void Note(int peer, PathReport? report)
    {
        if (report is not null)
        {
            _reports[peer] = (report, time.GetTimestamp());
        }
    }
}
