using ClusterLog.Chaos.Swarm.Drawing;
using ClusterLog.Chaos.Swarm.Ledgers;

namespace ClusterLog.Chaos.Swarm.Commands;

/// <summary>Something that an operator does.</summary>
/// <param name="Effect">That of the last line.</param>
/// <param name="Lines">
/// Arguments of the CLI, with the placeholders that <see cref="Operator"/> fills. Each gets the output of the one
/// before as its input.
/// </param>
internal sealed record Step(string Name, double Chance, Effect Effect, params string[] Lines)
{
    /// <summary>
    /// Ends a state that the lines have begun, a few seconds later. It is repeated until it is answered.
    /// </summary>
    public string? Undo { get; init; }

    /// <summary>The effect of the lines before the last.</summary>
    public Effect Preparation { get; init; }

    /// <summary>One of them is drawn, and fills <c>{value}</c>.</summary>
    public string[] Values { get; init; } = [];

    /// <summary>Whether it changes the whole cluster, which a run must not do to somebody else's.</summary>
    public bool IsClusterWide { get; init; }

    public IEnumerable<string> AllLines => Undo is null ? Lines : Lines.Append(Undo);

    public Feature ToFeature() => new(FeatureKind.Command, Name, Chance, Values)
    {
        Needs = Effect is Effect.Cancels or Effect.Reschedules ? ["Trait:LongDelays", "Sender:native"] : [],
    };

    public string[] LinesFor(Choice choice) => Name == CommandTable.Inspect ? [choice.Value] : Lines;

    public bool NeedsQueue(Choice choice) => Mentions(choice, "{queue}");

    public bool NeedsGroup(Choice choice) => Mentions(choice, "{group}");

    private bool Mentions(Choice choice, string placeholder) =>
        LinesFor(choice).Any(line => line.Contains(placeholder, StringComparison.Ordinal));
}
