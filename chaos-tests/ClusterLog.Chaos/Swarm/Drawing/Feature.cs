namespace ClusterLog.Chaos.Swarm.Drawing;

/// <summary>Something that a seed can draw.</summary>
/// <param name="Name">
/// A setting's values that exclude each other are features of their own: <c>cleanup=acked</c>.
/// </param>
/// <param name="Chance">The probability that a lane, or the cluster, has it.</param>
/// <param name="Values">One of them is drawn.</param>
internal sealed record Feature(FeatureKind Kind, string Name, double Chance, params string[] Values)
{
    /// <summary>The ids of the features without which this one has no effect. They are drawn with it.</summary>
    public IReadOnlyList<string> Needs { get; init; } = [];

    public string Id => IdOf(Kind, Name);

    /// <summary>The name without a value.</summary>
    public string Setting => Name.Split('=')[0];

    public bool IsOfCluster => Kind is FeatureKind.Broker or FeatureKind.Release or FeatureKind.Fault;

    public static string IdOf(FeatureKind kind, string name) => $"{kind}:{name}";

    /// <summary>Whether both are values of one setting.</summary>
    public bool Excludes(Feature other) => Kind == other.Kind && Setting == other.Setting;
}
