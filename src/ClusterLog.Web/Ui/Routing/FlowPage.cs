using ClusterLog.Web.Routing;
using ClusterLog.Web.Ui.Controls;

namespace ClusterLog.Web.Ui.Routing;

/// <summary>A page with the diagram of an exchange or SNS topic. Each load repeats its test.</summary>
public abstract class FlowPage : ConsolePage
{
    private const int NamesMax = 10;

    private Dictionary<string, string?> _queues = [];
    private Func<RouteTest>? _test;

    internal RouteTopology Topology { get; private set; } = null!;

    internal FlowNode Flow { get; private set; } = null!;

    /// <summary>The result of the test, or why its input is invalid. Null without a test.</summary>
    internal (string Tone, string Text)? Outcome { get; private set; }

    /// <inheritdoc/>
    protected override TimeSpan PollInterval => TimeSpan.FromSeconds(10);

    /// <summary>Finds the page's exchange or SNS topic in <see cref="Topology"/>, or throws.</summary>
    internal abstract void Select();

    internal abstract FlowNode Draw(FlowBuilder builder);

    /// <param name="test">Null clears the result.</param>
    internal void ShowTest(Func<RouteTest>? test)
    {
        RouteTest? result = null;
        try
        {
            result = (_test = test)?.Invoke();
            Outcome = result is null ? null : Describe(result);
        }
        catch (Exception error) when (Failure.IsExpected(error))
        {
            Outcome = ("bad", Failure.Describe(error));
        }

        Flow = Draw(new(Topology, _queues, result));
    }

    /// <inheritdoc/>
    protected override async Task LoadAsync(CancellationToken cancellationToken)
    {
        var topology = RouteTopology.ReadAsync(Client.Admin, cancellationToken);
        var queues = FlowBuilder.ReadQueuesAsync(Client.Admin, cancellationToken);
        await Task.WhenAll(topology, queues);
        (Topology, _queues) = (await topology, await queues);
        Select();
        ShowTest(_test);
    }

    private static (string Tone, string Text) Describe(RouteTest test)
    {
        var count = test.Destinations.Count;
        var names = test.Destinations.Take(NamesMax).Select(static one =>
            (one.Queue ?? one.Endpoint) + (one.Delay is { } delay ? $" (after {Format.Duration(delay)})" : ""));
        var rest = count > NamesMax ? $" and {Format.Count(count - NamesMax)} more" : "";
        var hidden = test.IsPartial ? " This ignores routes to destinations that you may not describe." : "";
        return count == 0
            ? ("warn", $"No route matches: the message would reach no destination.{hidden}")
            : ("ok", $"It would reach {Format.Count(count, "destination")}: {string.Join(", ", names)}{rest}.{hidden}");
    }
}
