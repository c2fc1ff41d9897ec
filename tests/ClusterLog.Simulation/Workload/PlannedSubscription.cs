using ClusterLog.Broker.State.Metadata;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>Whose work the records of a topic are, or of several, which of them, and in which order they come.</summary>
/// <param name="Topic">The topic's name, or a pattern for several.</param>
/// <param name="Settings">Its settings, the filter included.</param>
/// <param name="Filter">Which records are work.</param>
/// <param name="DeliveriesFrom">
/// From which virtual microsecond on the topic's producers say how their records are to be delivered; <see cref="long.MaxValue"/> for
/// never.
/// </param>
internal sealed record PlannedSubscription(
    string Name, string Topic, SubscriptionSettings Settings, PlannedFilter Filter, long DeliveriesFrom)
{
    public const int FailuresMax = 3;

    /// <summary>A third of them is for plain queues, by offset.</summary>
    public static PlannedSubscription Draw(SimulatedRandom random, string topic)
    {
        var name = $"{topic.Replace(',', '-')}-work";
        var settings = new SubscriptionSettings
        {
            FailuresMax = FailuresMax,
            BackoffMs = 200,
            BackoffMaxMs = 4_000,
            DeadLetterTopic = name + ClusterWorkload.LettersSuffix,
        };
        if (random.Next(3) == 0)
        {
            return new PlannedSubscription(name, topic, settings, PlannedFilter.None, long.MaxValue);
        }

        var filter = PlannedFilter.Choices[random.Next(PlannedFilter.Choices.Count)];
        var isByKey = random.Next(2) == 0;
        return new PlannedSubscription(
            name,
            topic,
            settings with
            {
                IsByKey = isByKey,
                IsParking = isByKey && random.Next(2) == 0,
                IsWeighted = random.Next(2) == 0,
                RoutingKeys = filter.RoutingKeys,
                Filter = filter.Condition,
            },
            filter,
            random.Between(0, 60 * WorldSettings.Second));
    }

    /// <summary>
    /// Half of them limit how much may wait, in each of the three ways. Drawn from a stream of its own, so that the rest is as it would
    /// be without.
    /// </summary>
    public PlannedSubscription Limit(SimulatedRandom random) => random.Next(2) == 0
        ? this
        : this with
        {
            Settings = Settings with
            {
                Depth = new DepthLimits { Records = random.Next(3, 30), Overflow = (Overflow)random.Next(3) },
            },
        };

    /// <summary>A quarter of them limit how many records workers may have.</summary>
    public PlannedSubscription LimitInFlight(SimulatedRandom random) =>
        random.Next(4) > 0 ? this : this with { Settings = Settings with { InFlightMax = random.Next(4, 20) } };

    public override string ToString() =>
        $"{Name}{(Settings.IsByKey ? " by key" : "")}{(Settings.IsParking ? ", parking" : "")}{(Settings.IsWeighted ? ", weighted" : "")}"
        + (Settings.Depth.IsLimited ? $", {Settings.Depth.Records} at most ({Settings.Depth.Overflow})" : "")
        + (Settings.InFlightMax > 0 ? $", {Settings.InFlightMax} in flight" : "")
        + $" ({Filter.RoutingKeys}; {Filter.Condition})";
}
