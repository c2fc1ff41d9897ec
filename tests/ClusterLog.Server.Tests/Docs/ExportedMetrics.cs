using System.Diagnostics.Metrics;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Hosting.Telemetry;

namespace ClusterLog.Server.Tests.Docs;

/// <summary>Every metric that a broker exports, of its own and of the runtime's.</summary>
internal static class ExportedMetrics
{
    public static IReadOnlyList<ExportedInstrument> OfBroker { get; } = [.. List(isRuntime: false).Select(static one => one.Exported)];

    public static IReadOnlyList<ExportedInstrument> OfRuntime { get; } = [.. List(isRuntime: true).Select(static one => one.Exported)];

    /// <summary>The rows of docs/reference/metrics.md, in order.</summary>
    public static IReadOnlyList<string?[]> Rows { get; } =
    [
        .. List(isRuntime: false)
            .OrderBy(static one => one.Exported.Name, StringComparer.Ordinal)
            .Select(static one => new[]
            {
                $"`{one.Exported.Name}`", one.Exported.Type.ToString().ToLowerInvariant(), UnitOf(one.Source), one.Exported.Description,
            }),
    ];

    private static string? UnitOf(Instrument instrument) => instrument.Unit switch
    {
        "s" => "seconds",
        "By" => "bytes",
        var counted => counted?.Trim('{', '}'),
    };

    private static List<(Instrument Source, ExportedInstrument Exported)> List(bool isRuntime)
    {
        using var meters = new Meters();
        using var metrics = new HostMetrics(meters, brokerId: 1);
        metrics.Observe(() => new BrokerGauges(), TimeProvider.System);
        var found = new List<(Instrument, ExportedInstrument)>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (isRuntime ? instrument.Meter.Name == "System.Runtime" : ReferenceEquals(instrument.Meter.Scope, meters))
            {
                found.Add((instrument, new ExportedInstrument(instrument, seriesMax: 1)));
            }
        };
        listener.Start();
        Assert.NotEmpty(found);
        return found;
    }

    private sealed class Meters : IMeterFactory
    {
        public Meter Create(MeterOptions options)
        {
            options.Scope = this;
            return new Meter(options);
        }

        public void Dispose()
        {
            // The metrics dispose of their meter themselves.
        }
    }
}
