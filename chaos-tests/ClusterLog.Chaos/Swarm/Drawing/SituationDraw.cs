using System.Globalization;
using ClusterLog.Chaos.Nemeses;
using ClusterLog.Chaos.Schedules;
using ClusterLog.Chaos.Swarm.Clients;
using ClusterLog.Chaos.Swarm.Commands;
using ClusterLog.Chaos.Swarm.Ledgers;

namespace ClusterLog.Chaos.Swarm.Drawing;

/// <summary>
/// Draws a situation from a seed. Each lane has only a random subset of the features, because with all of them at once
/// some would hide what others do. See Groce et al., "Swarm Testing" (ISSTA 2012).
/// </summary>
internal sealed class SituationDraw
{
    public const int Brokers = 3;

    private const int FaultsMax = 3;
    private const double FaultlessChance = 0.3;

    private readonly List<Choice> _choices = [];
    private readonly Random _random;

    private SituationDraw(int seed) => _random = new Random(seed);

    public static Situation Draw(int seed, int lanes)
    {
        var draw = new SituationDraw(seed);
        draw.DrawSubset(Choice.Cluster, FeatureTable.All.Where(static feature => feature.IsOfCluster));
        draw.DrawFaults();
        for (var lane = 1; lane <= lanes; lane++)
        {
            draw.DrawSubset(lane, FeatureTable.All.Where(static feature => !feature.IsOfCluster));
            draw.DrawAtLeastOne(lane, FeatureKind.Sender);
            draw.DrawAtLeastOne(lane, FeatureKind.Reader);
            draw.RemoveIdle(lane);
        }

        var ordered = draw._choices.OrderBy(static choice => choice.Lane).ThenBy(static choice => choice.Kind);
        return new Situation(seed, [.. ordered]);
    }

    /// <summary>The first seed from <paramref name="start"/> on whose situation has a fault.</summary>
    public static int FindSeedWithFaults(int start)
    {
        var seed = start;
        while (Draw(seed, lanes: 0).Of(FeatureKind.Fault).Count == 0)
        {
            seed++;
        }

        return seed;
    }

    private void DrawSubset(int lane, IEnumerable<Feature> features)
    {
        // Of two values of a setting the first one wins, so the order must not favor any.
        var shuffled = features.ToArray();
        _random.Shuffle(shuffled);
        foreach (var feature in shuffled)
        {
            if (_random.NextDouble() < feature.Chance)
            {
                Add(lane, feature);
            }
        }
    }

    private void DrawFaults()
    {
        if (_random.NextDouble() < FaultlessChance)
        {
            return;
        }

        var storm = Planner.Draw(_random.Next(), Brokers, NemesisTable.All, TimeSpan.Zero).Faults.ToArray();
        _random.Shuffle(storm);
        foreach (var fault in storm.Take(FaultsMax))
        {
            var lasts = fault.LastsMs.ToString(CultureInfo.InvariantCulture);
            _choices.Add(new Choice(Choice.Cluster, FeatureKind.Fault, fault.Nemesis, lasts, fault.AtMs, fault.Draw));
        }
    }

    private void DrawAtLeastOne(int lane, FeatureKind kind)
    {
        var candidates = FeatureTable.All.Where(feature => feature.Kind == kind).ToArray();
        while (!_choices.Exists(choice => choice.Lane == lane && choice.Kind == kind))
        {
            DrawSubset(lane, candidates);
        }
    }

    /// <summary>Removes what has no queue or group to act on, so that the report does not count it as tried.</summary>
    private void RemoveIdle(int lane)
    {
        var readers = ClientTable.Readers.Where(reader => IsDrawn(FeatureKind.Reader, reader.Name)).ToList();
        var hasGroup = readers.Exists(static reader => reader.IsGroup);
        var hasQueue = readers.Exists(static reader => reader.Style == ReadingStyle.Queue)
            || ClientTable.Senders.Any(sender => sender.NeedsQueue && IsDrawn(FeatureKind.Sender, sender.Name));
        _choices.RemoveAll(choice => choice.Lane == lane && IsIdle(choice));

        bool IsDrawn(FeatureKind kind, string name) =>
            _choices.Exists(choice => choice.Lane == lane && choice.Kind == kind && choice.Name == name);

        bool IsIdle(Choice choice)
        {
            if (choice.Kind != FeatureKind.Command)
            {
                return choice.Kind == FeatureKind.Queue && !hasQueue;
            }

            var step = CommandTable.Find(choice);
            return (step.NeedsQueue(choice) && !hasQueue) || (step.NeedsGroup(choice) && !hasGroup);
        }
    }

    private void Add(int lane, Feature feature)
    {
        if (_choices.Exists(choice => choice.Lane == lane && FeatureTable.Find(choice.Id)!.Excludes(feature)))
        {
            return;
        }

        var value = feature.Values.Length == 0 ? "" : feature.Values[_random.Next(feature.Values.Length)];
        var at = feature.Kind switch
        {
            FeatureKind.Command => _random.Next(1_000, Situation.DurationMs - 4_000),
            FeatureKind.Release => _random.Next(1_000, Situation.DurationMs / 2),
            _ => 0,
        };
        _choices.Add(new Choice(lane, feature.Kind, feature.Name, value, at, _random.Next()));
        foreach (var needed in feature.Needs)
        {
            Add(lane, FeatureTable.Find(needed) ?? throw new InvalidOperationException($"No feature is {needed}."));
        }
    }
}
