using ClusterLog.Chaos.Swarm.Clients;

namespace ClusterLog.Chaos.Swarm.Running;

/// <summary>Where one situation runs.</summary>
/// <param name="Folder">A new folder for its logs and data.</param>
/// <param name="PortBase">The first of the <see cref="Ports"/> that it may use.</param>
internal sealed record SwarmSettings(string Folder, int PortBase)
{
    public const int Ports = 100;

    /// <summary>The brokers' program, if it is not the one that was built with the harness.</summary>
    public string? Server { get; init; }

    /// <summary>The last release's program, with which an upgrade begins.</summary>
    public string? Previous { get; init; }

    /// <summary>A running cluster to use instead of starting one.</summary>
    public Site? Existing { get; init; }

    public string SituationFile => Path.Combine(Folder, "situation.jsonl");

    public string TimelineFile => Path.Combine(Folder, "timeline.txt");
}
