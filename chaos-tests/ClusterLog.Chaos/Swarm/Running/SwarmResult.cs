using System.Text;
using ClusterLog.Chaos.Swarm.Drawing;
using ClusterLog.Chaos.Swarm.Ledgers;

namespace ClusterLog.Chaos.Swarm.Running;

/// <summary>The verdict on a situation.</summary>
internal sealed record SwarmResult(
    Situation Situation,
    SwarmSettings Settings,
    IReadOnlyList<Violation> Violations,
    IReadOnlyList<LaneResult> Lanes,
    TimeSpan Duration)
{
    public bool IsClean => Violations.Count == 0;

    /// <inheritdoc cref="LaneResult.Refused"/>
    public IReadOnlyList<Choice> Refused => [.. Lanes.SelectMany(static lane => lane.Refused)];

    /// <summary>
    /// One line for a clean run. Otherwise also each violation, its record's story and how to replay it.
    /// </summary>
    public string Describe()
    {
        var faults = Situation.Of(FeatureKind.Release).Concat(Situation.Of(FeatureKind.Fault))
            .Select(static fault => fault.Name)
            .DefaultIfEmpty("no faults");
        var text = new StringBuilder()
            .Append(IsClean ? "ok    " : "FAILED")
            .Append($" seed {Situation.Seed}: {Lanes.Sum(static lane => lane.Confirmed):N0} records, ")
            .Append($"{Lanes.Sum(static lane => lane.Deliveries):N0} deliveries, ")
            .Append($"{string.Join(", ", faults)}, {Duration.TotalSeconds:F0} s");
        if (Refused.Count > 0)
        {
            // A replay that is clean because a setting was refused says nothing about its fault.
            text.Append($"; refused: {string.Join(", ", Refused.Select(static choice => choice.Id).Distinct())}");
        }

        if (IsClean)
        {
            return text.ToString();
        }

        foreach (var ofLane in Violations.GroupBy(static violation => violation.Lane))
        {
            var where = ofLane.Key == Choice.Cluster ? "cluster" : $"lane {ofLane.Key}";
            text.Append($"\n  {where}: {string.Join(", ", Situation.Of(ofLane.Key))}");
            foreach (var violation in ofLane)
            {
                text.Append($"\n    {violation.Kind}: {violation.Text}");
                text.AppendJoin("", violation.Story.Select(static line => $"\n      {line}"));
            }
        }

        var server = Settings.Server is null ? "" : $" --server {Settings.Server}";
        var previous = Settings.Previous is null ? "" : $" --previous {Settings.Previous}";
        var cluster = Settings.Existing is { } site ? $" --bootstrap {string.Join(',', site.Bootstrap)}" : "";
        return text
            .Append($"\n  Commands, faults and clients' errors: {Settings.TimelineFile}")
            .Append($"\n  To replay, and with --shrink to minimize: chaos-tests/run swarm{server}{previous}{cluster}")
            .Append($" --situation {Settings.SituationFile}")
            .ToString();
    }
}
