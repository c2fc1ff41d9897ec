using System.Globalization;

namespace ClusterLog.Replication.Foundation.Features;

/// <summary>The feature levels that a broker's program speaks: all from the lowest to the highest.</summary>
/// <remarks>
/// A broker announces them behind its version, where Semantic Versioning has a build's metadata: <c>0.1.0+levels.1-2</c>. A
/// version that knows no levels keeps and passes on all of a version's text, but would drop a field that it does not know;
/// and its own version is another text, so a broker that goes back to it registers anew.
/// </remarks>
/// <param name="Lowest">At least 1.</param>
/// <param name="Highest">At least <paramref name="Lowest"/>.</param>
internal readonly record struct FeatureLevels(int Lowest, int Highest)
{
    private const string Marker = "+levels.";

    /// <summary>What a broker speaks that announces nothing.</summary>
    public static FeatureLevels Unannounced { get; } = new(FeatureLevel.First, FeatureLevel.First);

    public bool Contains(int level) => Lowest <= level && level <= Highest;

    /// <summary>The version of a program that speaks these.</summary>
    public string Announce(string program) =>
        string.Create(CultureInfo.InvariantCulture, $"{program}{Marker}{Lowest}-{Highest}");

    /// <summary>What the text of a version announces. Any text is one.</summary>
    public static (string Program, FeatureLevels Levels) Read(string version)
    {
        var at = version.IndexOf(Marker, StringComparison.Ordinal);
        if (at < 0)
        {
            return (version, Unannounced);
        }

        var numbers = version.AsSpan(at + Marker.Length);
        var dash = numbers.IndexOf('-');
        return dash > 0
            && int.TryParse(numbers[..dash], NumberStyles.None, CultureInfo.InvariantCulture, out var lowest)
            && int.TryParse(numbers[(dash + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var highest)
            && lowest >= FeatureLevel.First && lowest <= highest
                ? (version[..at], new FeatureLevels(lowest, highest))
                : (version, Unannounced);
    }

    /// <summary>In words: "feature level 1", "feature levels 1 to 2".</summary>
    public override string ToString() => Lowest == Highest
        ? string.Create(CultureInfo.InvariantCulture, $"feature level {Lowest}")
        : string.Create(CultureInfo.InvariantCulture, $"feature levels {Lowest} to {Highest}");
}
