using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.Controllers.Paths;

/// <summary>A broker cannot reach another, although that one is running.</summary>
/// <param name="IsClientPort">Whether the two are connected as peers, and only the client address fails.</param>
[WireRecord]
internal readonly partial record struct BrokenPath(int From, int To, bool IsClientPort)
{
    /// <summary>
    /// The brokers that should lead nothing. Both ends of a single cut path give way, because each must reach every
    /// leader. A broker that is cut off from several others gives way alone.
    /// </summary>
    public static HashSet<int> FindUnfit(IReadOnlyCollection<BrokenPath> paths)
    {
        var cuts = paths.Where(static path => !path.IsClientPort)
            .SelectMany(static path => new[] { (path.From, path.To), (From: path.To, To: path.From) })
            .Distinct()
            .ToLookup(static cut => cut.From, static cut => cut.To);
        var ends = cuts.Where(own => own.Any(other => cuts[other].Count() <= own.Count()));
        var closed = paths.Where(static path => path.IsClientPort);
        return [.. ends.Select(static own => own.Key), .. closed.Select(static path => path.To)];
    }

    public override string ToString() => IsClientPort
        ? $"broker {From} cannot reach the client or Kafka address of broker {To}"
        : $"the path between brokers {Math.Min(From, To)} and {Math.Max(From, To)} is broken";
}
