using ClusterLog.Chaos.Nemeses;

namespace ClusterLog.Chaos.Schedules;

/// <summary>Draws a schedule from a seed: the same from the same one.</summary>
internal static class Planner
{
    /// <summary>How long new faults begin in a storm.</summary>
    public const int StormMs = 20_000;

    private const int CalmMs = 8_000;

    // What recovery after a storm takes, about: the run's length follows from it.
    private const int RecoveryMs = 7_000;

    private const int FaultsMin = 2;
    private const int FaultsMax = 5;

    /// <param name="nemeses">Who takes part.</param>
    /// <param name="length">About how long the run is to take; there is one storm at least.</param>
    public static Schedule Draw(int seed, int brokers, IReadOnlyList<Nemesis> nemeses, TimeSpan length)
    {
        var random = new Random(seed);
        var storms = Math.Max(1, (int)(length.TotalMilliseconds / (StormMs + RecoveryMs + CalmMs)));
        var faults = new List<PlannedFault>();
        var deck = new List<Nemesis>();
        for (var storm = 0; storm < storms; storm++)
        {
            var hand = DrawHand(random, deck, nemeses);
            var planned = hand.Select(nemesis => Plan(storm, nemesis, brokers, random)).ToList();
            faults.AddRange(planned.OrderBy(static fault => fault.AtMs));
        }

        return new Schedule(seed, brokers, storms, CalmMs, faults);
    }

    /// <summary>
    /// Each has its turn before one comes again. One that does not go with the others is first in the next storm.
    /// </summary>
    private static List<Nemesis> DrawHand(Random random, List<Nemesis> deck, IReadOnlyList<Nemesis> nemeses)
    {
        var hand = new List<Nemesis>();
        var waiting = new List<Nemesis>();
        for (var count = random.Next(FaultsMin, FaultsMax + 1); count > 0; count--)
        {
            if (deck.Count == 0)
            {
                var shuffled = nemeses.ToArray();
                random.Shuffle(shuffled);
                deck.AddRange(shuffled);
            }

            var next = deck[0];
            deck.RemoveAt(0);
            (hand.Exists(other => Conflicts(other.Toll, next.Toll)) ? waiting : hand).Add(next);
        }

        deck.InsertRange(0, waiting);
        return hand;
    }

    private static bool Conflicts(Toll first, Toll second) => (first, second) switch
    {
        _ when first == second => first != Toll.Passing,
        (Toll.Clock, _) or (_, Toll.Clock) => false,
        _ => first == Toll.Exclusive || second == Toll.Exclusive,
    };

    private static PlannedFault Plan(int storm, Nemesis nemesis, int brokers, Random random)
    {
        var lasts = random.Next(nemesis.LastsMinMs, nemesis.LastsMaxMs + 1);
        var at = random.Next(Math.Max(1, StormMs - lasts));
        return new PlannedFault(storm, at, nemesis.Name, random.Next(1, brokers + 1), lasts, random.Next());
    }
}
