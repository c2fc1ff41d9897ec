using System.Text.Json.Serialization;

namespace ClusterLog.Chaos.Swarm.Drawing;

/// <summary>A feature that was drawn. A situation stays valid without any one of its choices.</summary>
/// <param name="Lane">From 1, or <see cref="Cluster"/>.</param>
/// <param name="Value">A setting's value, or how many milliseconds a fault lasts.</param>
/// <param name="AtMs">When a command, fault or upgrade begins.</param>
/// <param name="Draw">The seed of what it leaves to chance.</param>
internal sealed record Choice(int Lane, FeatureKind Kind, string Name, string Value = "", int AtMs = 0, int Draw = 0)
{
    public const int Cluster = 0;

    [JsonIgnore]
    public string Id => Feature.IdOf(Kind, Name);

    /// <summary>The name and value of a setting.</summary>
    public KeyValuePair<string, string> ToSetting()
    {
        var parts = Name.Split('=', 2);
        return new(parts[0], parts.Length == 2 ? parts[1] : Value);
    }

    public override string ToString()
    {
        var value = Value.Length == 0 ? "" : $" {Value}";
        var time = AtMs > 0 ? $" at {AtMs / 1000.0:F1} s" : "";
        return $"{Id}{value}{time}";
    }
}
